# The node of one association, for dealers and the other associations to reach.
# Lies in /etc/custodyd/custodyd.yaml if you use deploy/custodyd.service.

# Made by `custodyd init found`, or by `custodyd rejoin` after a loss. A missing
# or empty folder is never filled by `run`: a node that forgot what it voted
# for must not vote again under its old name.
data_dir: /var/lib/custodyd/data

# Made by `custodyd init node`. Back it up, encrypted. Never run two nodes with it.
identity_dir: /var/lib/custodyd/identity

# The same file on every node. Compare the fingerprint that `custodyd run` logs.
genesis: /etc/custodyd/genesis.json

# The other nodes connect here. Both ends are held to the keys on the ledger.
peer_listen: 0.0.0.0:7401

# Dealers connect here, over TLS with this node's key. To read they show a login
# certificate, which the ledger confirms, and see their own trade. To write they
# need none: an event's own signature is the permission.
client_listen: 0.0.0.0:7402

# Metrics, health, the ledger as tiles (/checkpoint, /tile/...) and the check page
# (/C/...), without encryption: keep it on loopback. Behind a proxy let only
# /checkpoint, /tile/ and /C/ through.
http_listen: 127.0.0.1:7403

# The auditors and your own staff, who see the trade of all members, are listed in
# this file, beside this one. Deleting a reader ends its access at once.
#
#   readers:
#     - name: Front desk
#       key: 01c2...           # 'custody key show FILE' prints it as public key
#       expires: 2027-06-30    # the last day
#       role: staff            # also gets legal names; leave this out for an auditor
readers: readers.yaml

# Whoever runs the node reads everything over the socket client.sock in data_dir:
#   custody --node unix:/var/lib/custodyd/data/client.sock list --holder --of PARTY
#
# true would show everything to every caller on this machine, and through a proxy
# on it to everybody.
local_reads: false

# true shows every member's trade, of the other associations too, to everybody who
# reaches client_listen.
open_reads: false

# true lets grpcurl work without the .proto files, and print the details of errors,
# which it otherwise leaves in base64.
reflection: false

# The check page behind printed QR codes, with a certificate from Let's Encrypt,
# whose terms this accepts. See docs/association/services.md.
#
# public:
#   url: https://guild-a.example.org
#   listen: 0.0.0.0:443
#   acme: {agree_to_terms: true}

# The node makes a verified backup each day, by default in /var/lib/custodyd/data-backups.
# Name a folder on another disk, or copy the backups elsewhere.
#
# backups:
#   dir: /mnt/backups/custodyd

log:
  level: info
  format: json
