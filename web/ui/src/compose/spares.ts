// Copies of a composer's attachments in this tab. On the server an attachment is a part of a draft or of a forwarded message,
// and is gone when another program deletes that Email; then the copy is uploaded.
import { jmap, JmapError, type Id } from "../jmap/client";
import { request } from "../jmap/transport";
import type { Attachment } from "./types";

async function download({ blobId }: Attachment): Promise<Blob | null> {
  const url = jmap.own.blobUrl(blobId, "", "application/octet-stream");
  const response = await request(url, {}, { repeatable: true });
  return response.ok ? response.blob() : null;
}

export class Spares {
  #byBlob = new Map<Id, Promise<Blob | null>>();

  /** Downloads those that are not here yet, one after the other. */
  fetch(attachments: Attachment[]): void {
    let before: Promise<Blob | null> = Promise.resolve(null);
    for (const attachment of attachments.filter(({ blobId }) => !this.#byBlob.has(blobId))) {
      before = before.then(() => download(attachment)).catch(() => null);
      this.#byBlob.set(attachment.blobId, before);
    }
  }

  keep(blobId: Id, file: Blob): void {
    this.#byBlob.set(blobId, Promise.resolve(file));
  }

  /** Resolves when no download is under way. */
  async fetched(): Promise<void> {
    await Promise.all(this.#byBlob.values());
  }

  /** Follows the blob ids to those of a new version. A download that the new version has overtaken begins again. */
  rename(blobs: Map<Id, Id>, attachments: Attachment[]): void {
    const follow = ([id, file]: [Id, Promise<Blob | null>]): [Id, Promise<Blob | null>] => {
      const renamed = attachments.find(({ blobId }) => blobId === blobs.get(id));
      if (!renamed) return [blobs.get(id) ?? id, file];
      return [renamed.blobId, file.then((found) => found ?? download(renamed)).catch(() => null)];
    };
    this.#byBlob = new Map([...this.#byBlob].map(follow));
  }

  /** Uploads the copies; returns the new blob ids by the old ones. Throws when there is no copy at all. */
  async upload(attachments: Attachment[]): Promise<Map<Id, Id>> {
    const blobs = new Map<Id, Id>();
    for (const { blobId } of attachments) {
      const file = await this.#byBlob.get(blobId);
      if (file) blobs.set(blobId, (await jmap.upload(file, () => undefined)).blobId);
    }
    if (blobs.size === 0) throw new JmapError("blobNotFound");
    return blobs;
  }
}
