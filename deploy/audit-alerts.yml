# Alerts of an auditor, for Prometheus; docs/auditor/audit.md says what each asks of you.
# The auditor's --max-age and --max-silence decide how soon the first three fire.

groups:
  - name: custody-audit
    rules:
      - alert: CustodyAuditCheckpointStale
        expr: custody_audit_alarm{kind="checkpoint-stale"} > 0
        annotations:
          summary: "Auditor {{ $labels.instance }} gets no new final checkpoint"
      - alert: CustodyAuditNodeUnreachable
        expr: custody_audit_alarm{kind="source-unreachable"} > 0
        annotations:
          summary: "The auditor cannot read {{ $labels.source }}"
      - alert: CustodyAuditNodeBehind
        expr: custody_audit_alarm{kind="source-behind"} > 0
        annotations:
          summary: "{{ $labels.source }} stays behind the verified ledger"
      - alert: CustodyAuditNodeUnstable
        expr: custody_audit_alarm{kind="source-unstable"} > 0
        annotations:
          summary: "{{ $labels.source }} fails again and again, and may be in a crash loop"
      - alert: CustodyAuditEntriesLost
        expr: custody_audit_alarm{kind="entries-lost"} > 0
        annotations:
          summary: "A recovery of the ledger has lost final entries"
      - alert: CustodyAuditCannotSave
        expr: custody_audit_alarm{kind="cannot-save"} > 0
        annotations:
          summary: "Auditor {{ $labels.instance }} cannot save what it has verified. Repair its disk before you restart it"
      - alert: CustodyAuditorGone
        expr: up{job="custody-audit"} == 0 or absent(up{job="custody-audit"})
        for: 2m
        annotations:
          summary: "The auditor does not answer. It stops at a finding, so read its log"
