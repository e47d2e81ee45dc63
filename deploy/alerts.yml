# Alerts of a node, for Prometheus; docs/association/runbook.md says what each asks of you.
# dashboard.json, for Grafana, shows the same metrics.

groups:
  - name: custodyd
    rules:
      # Also a member that does not answer, a change of members that is stuck,
      # and a witness that is slow or down: see "Alarms" in the runbook.
      - alert: CustodyAlarm
        expr: custody_alarms > 0
        annotations:
          summary: "Node {{ $labels.instance }} raises {{ $labels.kind }}"
      - alert: CustodyEvidence
        expr: custody_evidence_stored > 0 or increase(custody_evidence_files_total[1h]) > 0
        annotations:
          summary: "Node {{ $labels.instance }} has written evidence: read it and move it to a safe place"
      - alert: CustodyNodeGone
        expr: up{job="custodyd"} == 0
        for: 2m
        annotations:
          summary: "Node {{ $labels.instance }} does not answer"
      - alert: CustodyNodeNotReady
        expr: custody_ready == 0
        for: 5m
        annotations:
          summary: "Node {{ $labels.instance }} is not ready: /readyz says why"
      - alert: CustodyNodeWaitsForPeer
        expr: custody_waiting_for_peer == 1
        for: 1m
        annotations:
          summary: "Node {{ $labels.instance }} has started, and neither votes nor signs until {{ $labels.peer }} answers"
      - alert: CustodyDiskLow
        expr: custody_disk_free_bytes < 0.1 * custody_disk_size_bytes
        for: 5m
        annotations:
          summary: "Node {{ $labels.instance }} has less than a tenth of its disk free"
      - alert: CustodyDiskFillingUp
        expr: predict_linear(custody_disk_free_bytes[6h], 24 * 3600) < custody_disk_reserve_bytes
        for: 30m
        annotations:
          summary: "At this rate the disk of node {{ $labels.instance }} is full within a day"
      - alert: CustodyMailbox
        expr: >-
          increase(custody_mailbox_failures_total[1h]) > 0
          or increase(custody_mailbox_full_total{limit!="party"}[1h]) > 0
          or custody_mailbox_bytes > 0.9 * custody_mailbox_limit_bytes
        annotations:
          summary: "The mailbox of node {{ $labels.instance }} is failing or nearly full: members' mail and backups are at risk"
      - alert: CustodyMailboxFillingUp
        expr: custody_mailbox_objects > 0.8 * custody_mailbox_limit_objects
        for: 30m
        annotations:
          summary: "The mailbox of node {{ $labels.instance }} has over 80% of the objects that it may have: raise mailbox.total_objects"
      - alert: CustodyBackupMissing
        expr: time() - custody_backup_success_timestamp_seconds > 2 * custody_backup_period_seconds
        for: 30m
        annotations:
          summary: "Node {{ $labels.instance }} has made no good backup for two periods: read its log"
      - alert: CustodyPublicSite
        expr: >-
          custody_public_site_up == 0
          or (custody_public_certificate_expiry_timestamp_seconds > 0) - time() < 10 * 24 * 3600
        for: 30m
        annotations:
          summary: "The check page of node {{ $labels.instance }} does not answer, or its certificate expires soon: run custodyd doctor"
      - alert: CustodyLedgerNotChecked
        expr: time() - custody_store_scrubbed_timestamp_seconds > 24 * 3600
        for: 1d
        annotations:
          summary: "Node {{ $labels.instance }} has not finished checking its stored ledger for more than a day: read its log"
