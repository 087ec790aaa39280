/** The objects of `--credentials`: texts and lists with credentials, certificates and harmless look-alikes. */
import { createHash } from "node:crypto";
import { addedLine, line } from "./hunkSubjects.ts";
import {
  addedItem,
  addedScalar,
  addition,
  createNamespaced,
  item,
  named,
  numbered,
  type Subject,
  secretMarker,
  value,
  versions,
} from "./subjects.ts";

/** No report may show it. Version 0 is the deployed one. */
function toCredential(name: string, version: number): string {
  return `${secretMarker}-v${version}-${name}`;
}

/** What all credentials of the other writers start with. */
export const theirCredential: string = toCredential("", versions.theirs);

const toRandomText = (seed: string): string => createHash("sha384").update(seed).digest("base64");

function printCertificate(version: number): string {
  const lines = [1, 2, 3].map((index) => toRandomText(`certificate ${version} ${index}`));
  return `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n`;
}

const printPassword = (version: number): string => `db.password=${toCredential("db", version)}`;
const printUrl = (version: number): string => `queue.url=amqp://app:${toCredential("queue", version)}@queue:5672`;
const printRole = (version: number): string => `role=arn:aws:iam::123456789012:role/shop-${version}`;
const printOptions = (version: number): string => `-Xmx${version + 1}g -Ddb.password=${toCredential("jvm", version)}`;

const properties = `${printPassword(0)}
pool= 10
# Queue
${printUrl(0)}
# Limits
workers= 2
# Login
token.expiry= 3600
# Cloud
${printRole(0)}
`;

const login: Subject = {
  name: "login",
  weight: 1,
  create: (id) =>
    createNamespaced(id, "v1", "ConfigMap", "login", {
      data: {
        "app.properties": properties,
        "ca.crt": printCertificate(0),
        level: "info",
        apiKey: toCredential("key", 0),
      },
    }),
  places: {
    text: {
      path: ["data", "app.properties"],
      isAtomic: true,
      cells: {
        password: value([{ line: "db.password=" }], printPassword),
        url: value([{ line: "queue.url=" }], printUrl),
        token: addition(
          [{ line: "api.token=", after: "role=" }],
          (version) => `api.token=${toCredential("api", version)}`,
        ),
        pool: line("pool="),
        workers: line("workers="),
        idle: addedLine("idle=", "workers="),
        expiry: line("token.expiry="),
        role: value([{ line: "role=" }], printRole),
      },
    },
    bundle: {
      path: ["data", "ca.crt"],
      cells: { certificates: value([], (version) => printCertificate(0) + printCertificate(version)) },
    },
    level: { path: ["data", "level"], cells: { word: value([], numbered("level-")) } },
    key: { path: ["data", "apiKey"], cells: { word: value([], (version) => toCredential("key", version)) } },
  },
};

const containerPath = ["spec", "template", "spec", "containers", named("api")];

const checkout: Subject = {
  name: "checkout",
  weight: 1,
  create(id) {
    const container = {
      name: "api",
      image: "registry.example.test/api:1.0",
      args: ["--verbose", `--db-password=${toCredential("db", 0)}`, "--listen=:8080"],
      env: [
        { name: "JAVA_OPTS", value: printOptions(0) },
        { name: "LOG_LEVEL", value: "info" },
      ],
    };
    const labels = { app: "api" };
    return createNamespaced(id, "apps/v1", "Deployment", "api", {
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [container] } },
      },
    });
  },
  places: {
    image: {
      path: [...containerPath, "image"],
      cells: { tag: value([], numbered("registry.example.test/api:1.")) },
    },
    args: {
      path: [...containerPath, "args"],
      isAtomic: true,
      cells: {
        token: addedScalar(`--token=${theirCredential}flag`),
        lifetime: addedScalar("--token-ttl=1h"),
        trace: addedScalar("--trace"),
        verbose: item({ item: "--verbose" }),
      },
    },
    env: {
      path: [...containerPath, "env"],
      cells: {
        options: value([named("JAVA_OPTS"), "value"], printOptions),
        level: value([named("LOG_LEVEL"), "value"], numbered("level-")),
        token: addedItem({ name: "API_TOKEN" }, (version) => ({ value: toCredential("api", version) })),
      },
    },
  },
};

export const credentialSubjects: readonly Subject[] = [login, checkout];
