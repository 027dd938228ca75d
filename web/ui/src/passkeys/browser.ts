// Passkeys as the browser has them (Web Authentication), and the node's requests for them. Bytes are base64url in JSON.

/** What the node says of a new passkey. */
export interface Offer {
  challenge: string;
  user: { id: string; name: string; displayName: string };
  /** COSE numbers. */
  algorithms: number[];
  /** Credentials that the account has already. */
  known: string[];
}

/** People look for their telephone; the node's challenge lives as long. */
const TIMEOUT_MS = 5 * 60 * 1000;

export function encode(bytes: ArrayBuffer): string {
  const text = btoa(String.fromCharCode(...new Uint8Array(bytes)));
  return text.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

export function decode(text: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (letter) =>
    letter.charCodeAt(0),
  );
}

const post = (body: object) => ({
  method: "POST",
  headers: { "Content-Type": "application/json" },
  body: JSON.stringify(body),
});

/** Lets the user choose a passkey, which signs a challenge of the node. */
export async function signChallenge() {
  const { challenge } = await (await fetch("/login/passkey")).json();
  const publicKey = {
    challenge: decode(challenge),
    userVerification: "required",
    timeout: TIMEOUT_MS,
  } as const;
  const found = (await navigator.credentials.get({ publicKey })) as PublicKeyCredential;
  const response = found.response as AuthenticatorAssertionResponse;
  return {
    id: encode(found.rawId),
    userHandle: encode(response.userHandle ?? new ArrayBuffer(0)),
    clientDataJSON: encode(response.clientDataJSON),
    authenticatorData: encode(response.authenticatorData),
    signature: encode(response.signature),
  };
}

/** Logs in with a passkey that the user chooses; returns the reason when that fails. */
export async function logInByPasskey(): Promise<string | null> {
  try {
    const answer = await fetch("/login/passkey", post(await signChallenge()));
    if (answer.ok) return null;
    const { error } = await answer.json();
    return error === "wrong" ? "passkey" : error;
  } catch (error) {
    return error instanceof DOMException ? "no-passkey" : "unavailable";
  }
}

/** Lets the browser create a passkey; returns what the node needs of it, or `null` when the user or the browser refuses. */
export async function createPasskey(offer: Offer): Promise<object | null> {
  const publicKey: PublicKeyCredentialCreationOptions = {
    challenge: decode(offer.challenge),
    rp: { name: location.hostname },
    user: { ...offer.user, id: decode(offer.user.id) },
    pubKeyCredParams: offer.algorithms.map((alg) => ({ type: "public-key", alg })),
    excludeCredentials: offer.known.map((id) => ({ type: "public-key", id: decode(id) })),
    authenticatorSelection: {
      residentKey: "required",
      requireResidentKey: true,
      userVerification: "required",
    },
    attestation: "none",
    timeout: TIMEOUT_MS,
  };
  const created = await navigator.credentials.create({ publicKey }).catch(() => null);
  const response = (created as PublicKeyCredential | null)?.response as AuthenticatorAttestationResponse;
  const key = response?.getPublicKey();
  if (!key) return null;
  return {
    clientDataJSON: encode(response.clientDataJSON),
    authenticatorData: encode(response.getAuthenticatorData()),
    publicKey: encode(key),
    algorithm: response.getPublicKeyAlgorithm(),
  };
}
