// Long operations on the backup. The latest one is followed while other screens are open.
import { api, ApiError, type Schema } from "../kit";
import { t } from "./text";

type Job = Schema["BackupJob"];

const POLL_MS = 1000;
/** Only one node knows a job, and a load balancer may pick the others many times in a row. */
const MISSES_MAX = 30;

export const latest: { job?: Job; failure?: string } = $state({});

/** Throws if the job fails or is lost. */
export async function finished(job: Job | null, onProgress?: (job: Job) => void): Promise<Job> {
  let misses = 0;
  while (job?.running && misses < MISSES_MAX) {
    onProgress?.(job);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    try {
      job = await api.get("/backup/jobs/{id}", { path: { id: job.id } });
      misses = 0;
    } catch (error) {
      if (error instanceof ApiError && [401, 403].includes(error.status)) throw error;
      misses += 1;
    }
  }
  if (!job || job.running) throw new Error(t("jobLost"));
  if (job.error) throw new Error(job.error);
  return job;
}

export function follow(started: Job | null): void {
  const show = (job?: Job, failure?: string) => Object.assign(latest, { job, failure });
  finished(started, show).then(show, (error: Error) => show(undefined, error.message));
}
