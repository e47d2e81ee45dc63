# Alerts of an auditor, for Prometheus; docs/auditor/audit.md and witness.md say what each asks of you.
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
      - alert: CustodyAuditEntryBackdated
        expr: custody_audit_alarm{kind="entry-backdated"} > 0
        annotations:
          summary: "The leader has backdated an entry. The log of auditor {{ $labels.instance }} names the entry"
      - alert: CustodyAuditCannotSave
        expr: custody_audit_alarm{kind="cannot-save"} > 0
        annotations:
          summary: "Auditor {{ $labels.instance }} cannot save what it has verified. Repair its disk before you restart it"
      - alert: CustodyAuditWitnessMissing
        expr: custody_audit_alarm{kind="witness-missing"} > 0
        annotations:
          summary: "The final checkpoints lack the signature of witness {{ $labels.instance }}, so dealers who demand it wait"
      - alert: CustodyAuditWitnessBlocked
        expr: custody_audit_alarm{kind="witness-blocked"} > 0
        annotations:
          summary: "Witness {{ $labels.instance }} cosigns nothing until you consent. Read its log"
      - alert: CustodyAuditWitnessRefused
        expr: custody_audit_alarm{kind="witness-refused"} > 0
        annotations:
          summary: "Witness {{ $labels.instance }} has refused a second history"
      - alert: CustodyAuditorGone
        expr: up{job="custody-audit"} == 0 or absent(up{job="custody-audit"})
        for: 2m
        annotations:
          summary: "The auditor does not answer. It stops at a finding, so read its log"
