# The node of one association; docs/association/install.md has the steps.
# The folder config, beside this file, holds custodyd.yaml, genesis.json and readers.yaml.
name: custody

services:
  custodyd:
    image: localhost/custodyledger:current
    pull_policy: never
    restart: unless-stopped
    stop_grace_period: 30s
    ports:
      - "7401:7401" # other nodes
      - "7402:7402" # dealers
      - "443:8443" # customers and dealers, with public.listen: 0.0.0.0:8443
      - "127.0.0.1:7403:7403" # metrics, health, tiles and the check page
    volumes:
      - state:/var/lib/custodyd
      - ./config:/etc/custodyd:ro
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits:
      nofile: 65536
    healthcheck:
      test: [CMD, custodyd, status, --config, /etc/custodyd/custodyd.yaml]
      interval: 30s
    logging:
      options:
        max-size: 50m

volumes:
  state:
    # It holds the node's keys, so 'docker compose down --volumes' must not delete it.
    external: true
    name: custodyd
