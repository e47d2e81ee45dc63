# One of several nodes on one machine, to try things out. Give every node its
# own copy with other ports and folders.

data_dir: ./node-a/data
identity_dir: ./node-a/identity
genesis: ./genesis.json

peer_listen: 127.0.0.1:7401
client_listen: 127.0.0.1:7402
http_listen: 127.0.0.1:7403

# Lists the services to grpcurl and the like.
reflection: true

log:
  level: info     # debug, info, warn, error
  format: text    # text for people, json for machines
