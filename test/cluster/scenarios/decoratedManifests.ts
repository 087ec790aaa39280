/**
 * Manifests with comments, anchors, merge keys, placeholders, flow style and `|+` texts, and the changes that another
 * manager makes to their objects. Each line knows the changes whose choices may touch it.
 */
import * as fc from "fast-check";
import type { Intent } from "../../../shared/intents.ts";

export type Keys = readonly (string | number)[];

export interface ForeignChange {
  /** The places that the other manager sets to `value`. */
  readonly places: readonly Keys[];
  readonly value: unknown;
  /** The parent that a removal may take out as a whole. */
  readonly parent?: Keys;
  /** The choices that the menu must have as edits. */
  readonly offers: readonly Intent[];
}

export interface Line {
  readonly text: string;
  /** The changes whose Take theirs may rewrite the line, and those whose Remove may delete it. */
  readonly rewrittenBy: readonly string[];
  readonly removedBy: readonly string[];
}

export interface DecoratedManifest {
  readonly lines: readonly Line[];
  readonly changes: Readonly<Record<string, ForeignChange>>;
}

export const filledValues = { DB_PASSWORD: "example-4f9a-77c1", LOG_LEVEL: "verbose", COUNT: "2" };

const spell = (style: number, name: string): string => [`\${${name}}`, `$${name}`, `__${name}__`][style] ?? "";

/** Does what envsubst or sed would. */
export function fillIn(text: string): string {
  return Object.entries(filledValues).reduce(
    (filled, [name, value]) =>
      [0, 1, 2].reduce((result, style) => result.replaceAll(spell(style, name), value), filled),
    text,
  );
}

const pod = ["spec", "template", "spec"];
const web = [...pod, "containers", 0];

interface Decorations {
  readonly hasAnchors: boolean;
  readonly hasFlowStyle: boolean;
  readonly hasCountPlaceholder: boolean;
  readonly placeholderStyle: number;
  readonly comments: "beside" | "above" | "both";
  readonly movesInitImageToo: boolean;
}

export const decorations: fc.Arbitrary<Decorations> = fc.record({
  hasAnchors: fc.boolean(),
  hasFlowStyle: fc.boolean(),
  hasCountPlaceholder: fc.boolean(),
  placeholderStyle: fc.nat(2),
  comments: fc.constantFrom("beside", "above", "both"),
  movesInitImageToo: fc.boolean(),
});

/** In the template, `⟨a⟩` marks a line that both choices of the change `a` may touch, and `⟨-a⟩` one for Remove alone. */
export function decorate(name: string, drawn: Decorations): DecoratedManifest {
  const { hasAnchors, hasFlowStyle, hasCountPlaceholder, placeholderStyle, movesInitImageToo } = drawn;
  const password = spell(placeholderStyle, "DB_PASSWORD");
  const args = hasFlowStyle
    ? `args: ["--db-password=${password}", '--workers=2'] ⟨workers⟩`
    : `args: ⟨-workers⟩
            - --db-password=${password} ⟨-workers⟩
            - '--workers=2' ⟨workers⟩`;
  const port = hasFlowStyle
    ? "- {name: http, containerPort: 8080} ⟨portName⟩"
    : `- containerPort: 8080
              name: "http" ⟨portName⟩`;
  const readiness = hasAnchors ? "<<: *probe" : "httpGet: {path: /, port: 80}";
  const template = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
  annotations:
    config: | ⟨-config⟩
      url=db://app:${password}@db ⟨-config⟩⟨text⟩
      size=1 ⟨config⟩⟨text⟩
    banner: |+
      Welcome ⟨text⟩
⟨text⟩
    token: "" ⟨token⟩
⟨-token⟩⟨text⟩
    team:   'shop' ⟨team⟩
    contact: nobody
spec:
  replicas: ${hasCountPlaceholder ? spell(0, "COUNT") : "2"} ${hasCountPlaceholder ? "" : "⟨replicas⟩"}
  minReadySeconds: 5 ⟨minReady⟩
  selector:
    matchLabels: ${hasAnchors ? "&labels " : ""}{app: web}
  template:
    metadata:
      labels: ${hasAnchors ? "*labels" : "{app: web}"}
    spec:
      initContainers:
        - name: migrate
          image: ${hasAnchors ? "&image " : ""}web:1.4 ${movesInitImageToo ? "⟨image⟩" : ""}
      containers:
        - name: web
          image: ${hasAnchors ? `*image${movesInitImageToo ? "" : " ⟨image⟩"}` : "web:1.4 ⟨image⟩"}
          ${args}
          env: ⟨-logLevel⟩
            - name: LOG_LEVEL ⟨-logLevel⟩
              value: \${LOG_LEVEL} ⟨-logLevel⟩
          ports:
            ${port}
          livenessProbe:${hasAnchors ? " &probe" : ""}
            httpGet: {path: /, port: 80}
            periodSeconds: 20
          readinessProbe:
            ${readiness}
            periodSeconds: 5 ⟨period⟩`;
  const both = ["take-theirs", "leave"] as const;
  const setAt = (keys: Keys, value: unknown, offers: ForeignChange["offers"] = both) => ({
    places: [keys],
    value,
    offers,
  });
  const annotation = (key: string): Keys => ["metadata", "annotations", key];
  return {
    lines: template.split("\n").flatMap((line, index) => addComments(line, index, drawn.comments)),
    changes: {
      config: setAt(annotation("config"), `url=db://app:${filledValues.DB_PASSWORD}@db\nsize=9\n`),
      token: setAt(annotation("token"), "filled"),
      team: setAt(annotation("team"), "it's ours"),
      minReady: setAt(["spec", "minReadySeconds"], 9),
      ...(!hasCountPlaceholder && { replicas: setAt(["spec", "replicas"], 5) }),
      image: {
        places: [[...web, "image"], ...(movesInitImageToo ? [[...pod, "initContainers", 0, "image"]] : [])],
        value: "web:1.5",
        offers: ["take-theirs"],
      },
      workers: { ...setAt([...web, "args", 1], "--workers=8"), parent: [...web, "args"] },
      portName: setAt([...web, "ports", 0, "name"], "http-web"),
      period: setAt([...web, "readinessProbe", "periodSeconds"], 7, hasAnchors ? ["take-theirs"] : both),
      logLevel: { ...setAt([...web, "env", 0, "value"], "debug", []), parent: [...web, "env"] },
    },
  };
}

function addComments(line: string, index: number, style: Decorations["comments"]): readonly Line[] {
  const marks = [...line.matchAll(/⟨(-?)(\w+)⟩/g)];
  const text = line.replace(/ ?⟨.*/, "").trimEnd();
  const removedBy = marks.map(([, , change = ""]) => change);
  const rewrittenBy = marks.flatMap(([, dash, change = ""]) => (dash === "" ? change : []));
  if (removedBy.includes("text")) return [{ text, rewrittenBy, removedBy }];
  const above = { text: `${/^ */.exec(text)?.[0]}# above ${index}`, rewrittenBy: [], removedBy };
  const commented = { text: style === "above" ? text : `${text} # beside ${index}`, rewrittenBy, removedBy };
  return style === "beside" ? [commented] : [above, commented];
}
