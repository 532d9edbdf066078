// A foreign OpenID provider for tests/services/test_foreign_server.py. It prints its port, and ends with its input.
import { createPrivateKey, generateKeyPairSync, randomUUID } from "node:crypto";
import process from "node:process";
import Provider from "oidc-provider";

const { issuer, client_id, secret, redirect_uri } = JSON.parse(process.argv[2]);
// Node.js 20 sometimes deadlocks when it exports a newly generated key as JWK, so the key is read again from PEM.
const { privateKey } = generateKeyPairSync("rsa", {
  modulusLength: 2048, privateKeyEncoding: { type: "pkcs8", format: "pem" },
});
const provider = new Provider(issuer, {
  clients: [{
    client_id, client_secret: secret, redirect_uris: [redirect_uri],
    grant_types: ["authorization_code", "refresh_token"],
  }],
  jwks: { keys: [createPrivateKey(privateKey).export({ format: "jwk" })] },
  cookies: { keys: [randomUUID()] },
  pkce: { required: () => true },
  features: { revocation: { enabled: true } },
  issueRefreshToken: () => true,
});
provider.proxy = true;
const server = provider.listen(0, "127.0.0.1", () => console.log(server.address().port));
process.stdin.on("end", () => process.exit()).resume();
