# A pilot's node, written by `custodyd init pilot`. deploy/tuned.yaml explains every key.
data_dir: {{path "data"}}
identity_dir: {{path "identity"}}
genesis: {{path "genesis.json"}}
readers: {{path "readers.yaml"}}

# Other associations connect here, once there are any.
peer_listen: {{quote .PeerListen}}
client_listen: {{quote .ClientListen}}
# Metrics and health, without encryption: keep them on this machine.
http_listen: {{quote .HTTPListen}}

# Nobody reads trade without a login, not even on this machine.
local_reads: false
open_reads: false

# The check page behind printed QR codes{{if .Public.Listen}}, and dealers' calls{{end}}.
public:
  url: {{quote .Public.URL}}
{{- with .Public}}
{{- with .Listen}}
  listen: {{quote .}}
{{- end}}
{{- if .CertificateFile}}
  certificate_file: {{quote .CertificateFile}}
  key_file: {{quote .KeyFile}}
{{- else if .ACME.AgreeToTerms}}
  acme:
    agree_to_terms: true
    directory: {{quote .ACME.Directory}}
{{- with .ACME.Email}}
    email: {{quote .}}
{{- end}}
{{- with .ACME.RootsFile}}
    roots_file: {{quote .}}
{{- end}}
{{- end}}
{{- end}}

# No other node has this ledger yet, so what is newer than the last backup is lost with the disk.
backups:
  dir: {{quote .Backups.Dir}}
  every: {{.Backups.Every}}
  keep: {{.Backups.Keep}}
  keep_days: {{.Backups.KeepDays}}
{{- with .SMTP}}{{if .Server}}

smtp:
  server: {{quote .Server}}
  security: {{quote .Security}}
  from: {{quote .From}}
{{- if .Username}}
  username: {{quote .Username}}
  password_file: {{quote .PasswordFile}}
{{- end}}
{{- with .AlertsTo}}
  alerts_to: {{quote .}}
{{- end}}
{{- end}}{{end}}
