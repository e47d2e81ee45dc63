# The node's volume and its keys; docs/association/install.md has the steps. The job's log is part.json.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: custodyd
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 100Gi} # an SSD; see docs/association/install.md
---
apiVersion: batch/v1
kind: Job
metadata:
  name: custodyd-identity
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
      initContainers:
        - name: keys
          image: localhost/custodyledger:VERSION
          args: # made up; put in your own
            - init
            - node
            - --dir=identity
            - --id=node-a
            - --association=guild-a.example.org
            - --country=BE
            - --peer-address=a.example.org:7401
            - --client-address=a.example.org:7402
            - --governance-key=PUBLIC-KEY
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: state, mountPath: /var/lib/custodyd}
      containers:
        - name: part
          image: localhost/custodyledger:VERSION
          args: [init, part]
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: state, mountPath: /var/lib/custodyd}
      volumes:
        - {name: state, persistentVolumeClaim: {claimName: custodyd}}
