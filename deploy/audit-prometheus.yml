# Scrapes the auditor of custody-audit.service; audit-alerts.yml lies beside this file.

global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: ["audit-alerts.yml"]

scrape_configs:
  - job_name: custody-audit
    static_configs:
      - targets: ["127.0.0.1:7423"]
