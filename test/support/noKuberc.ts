/** A vitest global setup: keeps the developer's kuberc from changing what kubectl and the checks do. */
export default function setup(): void {
  process.env.KUBERC = "off";
}
