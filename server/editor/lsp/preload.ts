/**
 * In the editor, Node loads this file before the server's bundle. The compile cache stores only the functions that are compiled at startup,
 * so the bundle is compiled eagerly. That flag also makes V8 refuse the cached code of Node's own modules, which are therefore loaded first.
 */
import { setFlagsFromString } from "node:v8";

// The bundler would drop an import that nothing uses.
for (const name of ["child_process", "crypto", "diagnostics_channel", "fs/promises", "net", "zlib"]) process.getBuiltinModule(name);

setFlagsFromString("--no-lazy");
