# Every key, for a node behind a slow line with many dealers. What is left out
# has the default named beside it.

data_dir: /var/lib/custodyd/data
identity_dir: /var/lib/custodyd/identity
genesis: /etc/custodyd/genesis.json
# A file from `custody gov export`, for a node that knows none of today's addresses.
members: ""

# Only at a read-only follower: the client address of its node. See docs/association/services.md.
follow: ""

peer_listen: 10.20.0.5:7401
client_listen: 192.0.2.5:7402
http_listen: 127.0.0.1:7403               # default 127.0.0.1:7403
# /metrics on a port of its own, where http_listen is public.
metrics_listen: 127.0.0.1:7404            # default: at http_listen
# Go's profiles under /debug/pprof/, for every user of this machine. Loopback only.
pprof_listen: 127.0.0.1:6060              # default: none
# For the operator, who sees everything. A path of at most 100 characters.
client_socket: /var/lib/custodyd/client.sock   # default client.sock in data_dir

# Where the others and clients reach this node now, if not at the addresses in the
# genesis: after a move, say. The node tells them; nobody else changes anything.
peer_address: 192.0.2.5:7401              # default: the one on the ledger
client_address: 192.0.2.5:7402            # default: the one on the ledger

# Where this node reaches the others, if not where they say: inside a private
# network.
peer_addresses:
  node-b: 10.20.0.6:7401
  node-c: 10.20.0.7:7401

# Cosigners outside the ledger (C2SP tlog-witness) that this node asks, when it
# leads, to sign every checkpoint. They must know the log keys of all nodes, since
# whichever leads asks. A checkpoint waits up to witness_wait for them.
witnesses:                                 # default none
  - name: w1
    vkey: witness.example.org/w1+00a3b999+BMVt9UU2pqZ+Sl/3LdKwM1MOeNOHFP/kn04L+8vVJWXP
    url: https://witness.example.org/
witness_wait: 1s                           # default 200ms, at most 5s

readers: readers.yaml                      # default readers.yaml beside this file
local_reads: false                         # default false
open_reads: false                          # default false
reflection: false                          # default false

# OpenTelemetry traces of client calls, over OTLP/HTTP. They name no party or item.
tracing:
  endpoint: http://127.0.0.1:4318          # default none: nothing is traced
  sample_percent: 10                       # default 100

log:
  level: warn                              # default info
  format: json                             # default text

raft:
  # A leader that is silent for so long is replaced. Set it to at least ten
  # times the round trip between nodes: shorter deposes leaders that are well.
  heartbeat_timeout: 2s                    # default 500ms
  # A disk that takes longer ends this process; the other nodes go on. After a
  # longer hang nobody can say whether a write has happened.
  write_timeout: 10s                       # default 5s
  apply_timeout: 30s                       # default 20s

limits:
  # Calls that one connection may have open at a time.
  streams_per_connection: 256              # default 1024
  client_connections: 4096                 # default 1024
  # Submissions this node works on at a time; more are refused as overloaded,
  # which clients answer by trying again later.
  submissions_in_flight: 16384             # default 8192
  # While others write, one client's bulk work is held to this rate. A client that
  # is alone is not held. The default suits two processor cores.
  share_events_per_second: 2000            # default 400
  # Clients are asked to connect anew after so long, and so spread over the
  # nodes again after one of them was down.
  connection_age: 30m                      # default 2h
  # Memory for reading. More makes reads of old entries faster, nothing else.
  cache_bytes: 268435456                   # default 33554432
  # Items that are kept in memory, 85 bytes each. Raise it if more than a million change hands.
  item_cache_bytes: 268435456              # default 167772160
  # With less free space the node takes no entries and answers DISK_FULL; it warns
  # at eight times as much. At most a quarter of the disk is reserved.
  disk_reserve_bytes: 1073741824           # default 134217728

# The encrypted mail and private books of your members.
mailbox:
  enabled: true                            # default true
  # Mail waiting for one member, and one sender's share of that.
  mailbox_bytes: 2147483648                # default 1073741824
  sender_bytes: 536870912                  # default 536870912
  # One member's backup, and everything on this node.
  book_bytes: 8589934592                   # default 4294967296
  total_bytes: 274877906944                # default 68719476736
  total_objects: 5000000                   # default 2500000
  keep_messages: 2160h                     # default 2160h
  # Deleted parts of a backup can be read for so long, and count against book_bytes.
  keep_deleted: 336h                       # default 168h

# The check page behind printed QR codes. Without listen, your own web server
# answers at url (check.nginx.conf), and the node only tests that it does.
public:
  url: https://guild-a.example.org         # default: none
  # HTTPS for customers, and dealers' calls too. Never metrics.
  listen: 0.0.0.0:443                      # default: none
  # Either your own certificate, read again every minute ...
  certificate_file: /etc/custodyd/fullchain.pem
  key_file: /etc/custodyd/privkey.pem
  # ... or one that the node gets and renews by itself.
  acme:
    agree_to_terms: false                  # default false; true accepts the authority's terms
    email: operator@example.org            # default: none
    directory: https://acme-v02.api.letsencrypt.org/directory # the default
    roots_file: /etc/custodyd/private-ca.pem # default: the system's authorities

# Verified backups, made by the running node. Best on another disk.
backups:
  dir: /var/backups/custodyd               # default: data_dir with "-backups" added; "" for no backups
  every: 6h                                # default 24h
  # The newest so many stay, and the last one of each of so many days.
  keep: 4                                  # default 3
  keep_days: 14                            # default 7

# Your mail server, for invitations, members' notices and alerts.
smtp:
  server: mail.example.org:587             # default: none
  security: starttls                       # the default; or tls; or none, on this machine only
  from: ledger@guild-a.example.org
  username: ledger                         # default: no login
  password_file: /etc/custodyd/smtp-password
  alerts_to: operator@example.org          # default: nobody
