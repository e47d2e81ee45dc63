# The configuration, and the data folder. This is a job and no init container, because an
# empty volume must never be founded again: the node would vote twice.
apiVersion: v1
kind: ConfigMap
metadata:
  name: custodyd
data:
  custodyd.yaml: | # ../association.yaml explains the keys
    data_dir: /var/lib/custodyd/data
    identity_dir: /var/lib/custodyd/identity
    genesis: genesis.json
    peer_listen: 0.0.0.0:7401
    client_listen: 0.0.0.0:7402
    http_listen: 0.0.0.0:7403
    local_reads: false
    log: {format: json}
    # For printed QR codes; this accepts the terms of Let's Encrypt.
    # public: {url: "https://guild-a.example.org", listen: "0.0.0.0:8443", acme: {agree_to_terms: true}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: custodyd-found
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: found
          image: localhost/custodyledger:VERSION
          args: [init, found, --config, /etc/custodyd/custodyd.yaml]
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: state, mountPath: /var/lib/custodyd}
            - {name: config, mountPath: /etc/custodyd}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: state, persistentVolumeClaim: {claimName: custodyd}}
        - {name: config, projected: {sources: [{configMap: {name: custodyd}}, {configMap: {name: custodyd-genesis}}]}}
        - {name: tmp, emptyDir: {}}
