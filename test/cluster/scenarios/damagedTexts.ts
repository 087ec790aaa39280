/** Manifests on which an edit once changed more than it named, or was refused for a false reason. */

import type { QuickFixData } from "../../../shared/protocol/review.ts";

export interface DamagedText {
  readonly name: string;
  /** Its object is called `NAME`. */
  readonly manifest: string;
  readonly isClientSide?: true;
  /** What the other manager sets, by JSON pointer. */
  readonly changes: Readonly<Record<string, unknown>>;
  /** A part of the line with the caret. */
  readonly line: string;
  /** The quick fix, by its data. */
  readonly action: QuickFixData;
  /** Why it is disabled, as its title says. */
  readonly refusal?: string;
  /** The one replacement that the action makes. Absent if it must be disabled. */
  readonly edit?: readonly [before: string, after: string];
}

const web = "/spec/template/spec/containers/0";
const anchoredImage = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      initContainers:
        - name: migrate
          image: &image web:1.4
      containers:
        - name: web
          image: *image
`;
const service = `apiVersion: v1
kind: Service
metadata:
  name: NAME
spec:
  selector: {app: web}
  ports:
    - name: http
      # The load balancer checks this port. Do not change it.
      port: 80
      targetPort: 8080 # the sidecar
`;
const logLevel = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: web:1.4
          env:
            - name: LOG_LEVEL
              value: \${LOG_LEVEL}
`;
const password = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: web:1.4
          args:
            - --db-password=\${DB_PASSWORD}
            - --workers=2
`;
const banner = `apiVersion: v1
kind: ConfigMap
metadata:
  name: NAME
data:
  region: north

  banner: |+
    Welcome

  token: ""

  address: ""

  zone: a
  tier: b
`;
const mergedProbe = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      initContainers:
        - name: migrate
          image: &image web:1.4
      containers:
        - name: web
          # Always the same release as the migration.
          image: *image
          livenessProbe: &probe
            httpGet: {path: /, port: 80}
            periodSeconds: 20
          readinessProbe:
            <<: *probe
            periodSeconds: 5
`;
const policy = `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: NAME
spec:
  podSelector: {}
  ingress:
    - ports:
        - port: 80
        - port: 81
`;

export const damagedTexts: readonly DamagedText[] = [
  {
    name: "a value that all uses of its anchor have is written at the anchor",
    manifest: anchoredImage,
    changes: { [`${web}/image`]: "web:1.5", "/spec/template/spec/initContainers/0/image": "web:1.5" },
    line: "image: *image",
    action: { intent: "take-theirs" },
    edit: ["&image web:1.4", "&image web:1.5"],
  },
  {
    name: "a value that only the anchor's own place has leaves the old one to its alias",
    manifest: anchoredImage,
    isClientSide: true,
    changes: { "/spec/template/spec/initContainers/0/image": "web:1.5" },
    line: "image: &image",
    action: { intent: "take-theirs" },
    edit: [
      "web:1.4\n      containers:\n        - name: web\n          image: *image",
      "web:1.5\n      containers:\n        - name: web\n          image: web:1.4",
    ],
  },
  {
    name: "a renamed port keeps its comments",
    manifest: service,
    changes: { "/spec/ports/0/name": "http-web" },
    line: "name: http",
    action: { intent: "take-theirs" },
    edit: ["name: http", "name: http-web"],
  },
  {
    name: "a placeholder that somebody changed does not block the removal of another field",
    manifest: logLevel,
    changes: { "/spec/replicas": 5, [`${web}/env/0/value`]: "debug" },
    line: "replicas",
    action: { intent: "leave" },
    edit: ["  replicas: 2\n", ""],
  },
  {
    name: "a placeholder in one item of a list stays",
    manifest: password,
    changes: { [`${web}/args/1`]: "--workers=8" },
    line: "args",
    action: { intent: "take-theirs" },
    edit: ["--workers=2", "--workers=8"],
  },
  {
    name: "a placeholder whose item was changed beyond recognition is not replaced",
    manifest: password,
    changes: { [`${web}/args/0`]: "--secret=example-4f9a-77c1" },
    line: "args",
    action: { intent: "take-theirs" },
    refusal: "the file has a placeholder there",
  },
  {
    name: "a placeholder in a script stays, beside the script's own variables and tags",
    manifest: `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: NAME\ndata:\n  run: |\n    login $USER \${DB_PASSWORD}\n    echo "<b>1</b>"\n`,
    changes: { "/data/run": 'login $USER example-4f9a-77c1\necho "<b>2</b>"\n' },
    line: "run",
    action: { intent: "take-theirs" },
    edit: ["<b>1", "<b>2"],
  },
  {
    name: "an escaped variable is not overwritten",
    manifest: `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: NAME\ndata:\n  run: |\n    cd $\${HOME_DIR}\n    sleep 1\n`,
    changes: { "/data/run": `cd \${HOME_DIR}\nsleep 2\n` },
    line: "run",
    action: { intent: "take-theirs" },
    refusal: "the file has a placeholder there",
  },
  {
    name: "the removal of all fields keeps the value of a |+ text",
    manifest: banner,
    changes: { "/data/token": "filled", "/data/address": "filled" },
    line: "token",
    action: { fix: "remove-unowned" },
    edit: ['  token: ""\n\n  address: ""\n\n', ""],
  },
  ...[false, true].map(
    (isClientSide): DamagedText => ({
      name: `a key that overrides a merge key is not removed${isClientSide ? ", under client-side apply" : ""}`,
      manifest: mergedProbe,
      ...(isClientSide && { isClientSide }),
      changes: { [`${web}/readinessProbe/periodSeconds`]: 7 },
      line: "periodSeconds: 5",
      action: { intent: "leave" },
      refusal: "periodSeconds: a merge key (<<) would bring it back",
    }),
  ),
  {
    name: "no default is copied into an item",
    manifest: policy,
    isClientSide: true,
    changes: { "/spec/ingress/0/ports/1/port": 82 },
    line: "ingress",
    action: { intent: "take-theirs" },
    edit: ["port: 81", "port: 82"],
  },
];
