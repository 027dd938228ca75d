//! Metrics of the background jobs. The label is `name`, because Prometheus sets `job` itself.

use super::exposition::Exposition;
use mail_core::runner::JobStatus;

pub(super) fn write(out: &mut Exposition, jobs: &[JobStatus]) {
    let mut counter = |name, help, value: fn(&JobStatus) -> u64| {
        let mut samples = out.counters(name, help);
        jobs.iter().for_each(|job| samples.sample(&[("name", job.name)], value(job)));
    };
    counter("mailnode_job_runs_total", "Finished runs of a background job.", |job| job.runs);
    counter("mailnode_job_failures_total", "Runs of a background job that failed or panicked.", |job| job.failures);
    counter("mailnode_job_panics_total", "Runs of a background job that panicked.", |job| job.panics);
    let help = "When a background job last succeeded on this node; 0 if never.";
    let mut times = out.gauges("mailnode_job_last_success_timestamp_seconds", help);
    jobs.iter().for_each(|job| times.sample(&[("name", job.name)], job.last_success.unwrap_or(0) / 1_000));
    let mut failing = out.gauges("mailnode_job_failing", "1 while a background job keeps failing or panicking.");
    jobs.iter().for_each(|job| failing.sample(&[("name", job.name)], u8::from(job.problem.is_some())));
}
