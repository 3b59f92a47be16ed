# Three nodes on Kubernetes: docs/operations/deployment.md has the commands. Replace `image: quorate`
# (twice) by the name and version under which your registry has the image.
apiVersion: v1
kind: Service
metadata:
  name: quorate
  labels: {app: quorate}
spec:
  # gives each pod a name, such as quorate-0.quorate; nodes must find each other before they are ready
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: quorate}
  ports:
    - {name: redis, port: 6379}
    - {name: redis-plain, port: 6380}
    - {name: admin, port: 8081}
---
# for clients without Redis Cluster support: any ready node serves all keys
apiVersion: v1
kind: Service
metadata:
  name: quorate-plain
spec:
  selector: {app: quorate}
  ports:
    - {name: redis-plain, port: 6380}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: quorate}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  serviceName: quorate
  replicas: 3
  # a node is ready only when a majority runs, so all must start at once; updates still go pod by pod
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: quorate}
  template:
    metadata:
      labels: {app: quorate}
    spec:
      # An update deletes a pod even while another one is down. preStop then keeps it running.
      terminationGracePeriodSeconds: 3660
      # Kubernetes would set variables such as QUORATE_REDIS_PORT, which Quorate refuses as settings
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile: {type: RuntimeDefault}
        fsGroup: 10001
        # otherwise each mount lets the group read all files, and the node refuses such keys
        fsGroupChangePolicy: OnRootMismatch
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: quorate}
      initContainers:
        # some storage drivers apply fsGroup at each mount, whatever the policy
        - name: file-modes
          image: quorate
          command: [bash, -ceu]
          args:
            - |
              [ ! -e /var/lib/quorate/node ] || chmod -R go-rwx /var/lib/quorate/node
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
      containers:
        - name: quorate
          image: quorate
          args: [start, --dir, /var/lib/quorate/node]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: QUORATE_CLUSTER_NAME, value: "quorate"}
            - {name: QUORATE_CLUSTER_SECRET_FILE, value: "/run/secrets/quorate/secret"}
            # stays the same when `replicas` grows
            - {name: QUORATE_CLUSTER_FOUNDERS, value: "quorate-0.quorate,quorate-1.quorate,quorate-2.quorate"}
            # once the cluster exists, add QUORATE_CLUSTER_ID with the id that `quorate status` shows
            - {name: QUORATE_LINKS_LISTEN, value: "0.0.0.0:7400"}
            - {name: QUORATE_LINKS_ANNOUNCE, value: "$(POD).quorate:7400"}
            - {name: QUORATE_REDIS_LISTEN, value: "0.0.0.0:6379"}
            # clients in other namespaces follow redirections to this name
            - {name: QUORATE_REDIS_ANNOUNCE, value: "$(POD).quorate.$(NAMESPACE).svc:6379"}
            - {name: QUORATE_REDIS_PLAIN, value: "0.0.0.0:6380"}
            - {name: QUORATE_REDIS_PASSWORD_FILE, value: "/run/secrets/redis/password"}
            - {name: QUORATE_ADMIN_LISTEN, value: "0.0.0.0:8081"}
          ports:
            - {name: links, containerPort: 7400, protocol: UDP}
            - {name: enrolment, containerPort: 7400}
            - {name: snapshots, containerPort: 17400, protocol: UDP}
            - {name: redis, containerPort: 6379}
            - {name: redis-plain, containerPort: 6380}
            - {name: admin, containerPort: 8081}
          # a node with a large journal may take minutes until it responds
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
            # otherwise the pod's period applies, and a hung node is killed only after an hour
            terminationGracePeriodSeconds: 60
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
            timeoutSeconds: 5
          # delays a stop while it would cost a group its majority
          lifecycle:
            preStop:
              exec:
                command: [quorate, safe-to-stop, --wait, 1h, --admin, "127.0.0.1:8081"]
          # the node sizes its heap and caches from the limit
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: secret, mountPath: /run/secrets/quorate, readOnly: true}
            - {name: password, mountPath: /run/secrets/redis, readOnly: true}
      volumes:
        # members also start without it
        - name: secret
          secret: {secretName: quorate, optional: true, defaultMode: 0440}
        # of the Redis user default
        - name: password
          secret: {secretName: quorate-password, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
