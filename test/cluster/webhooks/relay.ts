/** Relays connections. A Unix socket is a file, so it reaches into another network namespace. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Server } from "node:net";

export function createRelay(destination: NetConnectOpts): Server {
  return createServer({ noDelay: true }, (incoming) => {
    const outgoing = connect(destination).setNoDelay();
    incoming.on("error", () => outgoing.destroy());
    outgoing.on("error", () => incoming.destroy());
    incoming.pipe(outgoing).pipe(incoming);
  });
}

/** Listens on a free port of loopback, and returns its HTTPS address. */
export async function listenOnLoopback(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
