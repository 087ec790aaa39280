/** Generates files with markers, what a pipeline makes of them, and what others then do in the cluster. */
import * as fc from "fast-check";

export interface Style {
  readonly open: string;
  readonly close: string;
  /** Set for variables that the container expands, and that so reach the cluster as they are. */
  readonly isSentAsWritten?: true;
}

const knownStyles: readonly Style[] = [
  { open: "${", close: "}" },
  { open: "${", close: ":-none}" },
  { open: "$", close: "" },
  { open: "$(", close: ")" },
  { open: "__", close: "__" },
  { open: "<", close: ">" },
  { open: "#{", close: "}#" },
  { open: "@", close: "@" },
  { open: "%%", close: "%%" },
  { open: "((", close: "))" },
  { open: "[[", close: "]]" },
  { open: "{{ ", close: " }}" },
  { open: "REPLACE_", close: "" },
];

const seed = Number(process.env.PROPERTY_SEED ?? 1);

const delimiter = fc.string({ unit: fc.constantFrom(..."!#%&*+;<>?@^|~§"), minLength: 1, maxLength: 3 });
const madeUpStyles = await fc.sample(fc.record({ open: delimiter, close: delimiter }), { numRuns: 4, seed });

const styles: readonly Style[] = [...knownStyles, ...madeUpStyles, { open: "$", close: "", isSentAsWritten: true }];

export const fills = {
  TAG: "1.4.2",
  COUNT: "2",
  RELEASE: "r4711",
  USER: "orders-rw",
  MODE: "steady",
  REGION: "eu-west",
  HOST: "db.internal",
  QUEUE: "orders.main",
} as const;

export type MarkerName = keyof typeof fills;

export const printMarker = ({ open, close }: Style, name: MarkerName): string => `${open}${name}${close}`;

export function printFile(style: Style): string {
  const marker = (name: MarkerName): string => printMarker(style, name);
  // Only a container can expand a variable.
  const early = (name: MarkerName): string => (style.isSentAsWritten ? fills[name] : marker(name));
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels: {release: "${early("RELEASE")}"}
spec:
  replicas: ${style.isSentAsWritten ? fills.COUNT : `"${marker("COUNT")}"`}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: web
          image: "registry.example.com/web:${early("TAG")}"
          args:
            - "--db=pool=5 user=${marker("USER")}"
            - "--workers=2"
            - "--mode=${marker("MODE")}"
            - "--purge=true"
          env:
            - {name: REGION, value: "${marker("REGION")}"}
            - {name: LEVEL, value: "info"}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  owner: "shop"
  url: "https://${marker("HOST")}/api"
  app.ini: |
    [queue]
    name = ${marker("QUEUE")}
    retries = 3
    [cache]
    size = 10
`;
}

export function fillIn(style: Style, text: string): string {
  if (style.isSentAsWritten) return text;
  return Object.entries(fills).reduce(
    (filled, [name, value]) => filled.replaceAll(printMarker(style, name as MarkerName), value),
    text.replace(`"${printMarker(style, "COUNT")}"`, fills.COUNT),
  );
}

export interface Act {
  readonly kind: "Deployment" | "ConfigMap";
  /** The end of the field's path. */
  readonly field: string;
  /** What is replaced in the JSON of the live object's spec or data, and by what. */
  readonly edit: readonly [RegExp, string];
  /** The marker whose value is changed or removed. */
  readonly at?: MarkerName;
  /** Set if the whole field goes, which leaves no owner and so causes no conflict. */
  readonly isRemoval?: true;
  /** What the file has once the change is kept, if it is beside a marker. */
  readonly kept?: string;
}

const deployment = (field: string, rest: Omit<Act, "kind" | "field">): Act => ({ kind: "Deployment", field, ...rest });
const configMap = (field: string, rest: Omit<Act, "kind" | "field">): Act => ({ kind: "ConfigMap", field, ...rest });

const acts: readonly Act[] = [
  deployment("args", { edit: [/--workers=2/, "--workers=8"], kept: "--workers=8" }),
  deployment("args", { edit: [/pool=5/, "pool=40"], kept: "pool=40" }),
  deployment("args", { edit: [/"args":\[/, '"args":["--trace=on",'], kept: "--trace=on" }),
  deployment("args", { edit: [/,"--purge=true"/, ""] }),
  deployment("args", { edit: [/--mode=[^"]*/, "--mode=panic"], at: "MODE" }),
  deployment("image", { edit: [/web:1\.4\.2/, "web:hotfix"], at: "TAG" }),
  deployment("replicas", { edit: [/"replicas":2/, '"replicas":5'], at: "COUNT" }),
  deployment('env[name="REGION"]', { edit: [/("REGION","value":")[^"]*/, "$1us-east"], at: "REGION" }),
  deployment('env[name="REGION"]', {
    edit: [/\{"name":"REGION","value":"[^"]*"\},/, ""],
    at: "REGION",
    isRemoval: true,
  }),
  deployment('env[name="LEVEL"]', { edit: [/"info"/, '"debug"'], kept: "debug" }),
  configMap("url", { edit: [/\/api"/, '/v2"'], kept: "/v2" }),
  configMap("url", { edit: [/https:\/\/[^/]*/, "https://standby"], at: "HOST" }),
  configMap("app.ini", { edit: [/retries = 3/, "retries = 9"], kept: "retries = 9" }),
  configMap("app.ini", { edit: [/size = 10/, "size = 10\\nttl = 5"], kept: "ttl = 5" }),
  configMap("app.ini", { edit: [/name = [^\\]*/, "name = overflow"], at: "QUEUE" }),
  configMap("app.ini", { edit: [/name = [^\\]*\\n/, ""], at: "QUEUE" }),
];

export interface MarkerCase {
  readonly style: Style;
  readonly isServerSide: boolean;
  readonly clone: "full" | "shallow" | "none";
  readonly acts: readonly Act[];
}

/** Each style under both methods and with each clone, with acts that are drawn for it. */
export async function drawCases(): Promise<readonly MarkerCase[]> {
  const settings = styles.flatMap((style) =>
    [true, false].flatMap((isServerSide) =>
      (["full", "shallow", "none"] as const).map((clone) => ({ style, isServerSide, clone })),
    ),
  );
  const drawn = fc.uniqueArray(fc.constantFrom(...acts), {
    minLength: 2,
    maxLength: 5,
    selector: (act) => act.at ?? act,
  });
  return (await fc.sample(fc.noBias(drawn), { numRuns: settings.length, seed })).flatMap((acts, index) => {
    const setting = settings[index];
    return setting === undefined ? [] : { ...setting, acts };
  });
}
