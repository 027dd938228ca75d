//! What the kernel says of this process, under the names that Prometheus' own clients use. Reads small files of `/proc`:
//! not for async workers.

use super::exposition::Exposition;
use rustix::process::{Resource, getrlimit};
use std::fs;

/// Clock ticks per second in `/proc/self/stat`: USER_HZ, which is 100 on every architecture this program is built for.
const TICKS_PER_SECOND: f64 = 100.0;

/// Numbers of `/proc/self`; those that cannot be read are 0.
#[derive(Debug, Default, PartialEq)]
struct Figures {
    cpu_seconds: f64,
    resident_bytes: u64,
    virtual_bytes: u64,
    threads: u64,
}

/// `started` is in seconds since 1970.
pub fn write(out: &mut Exposition, started: f64) {
    let read = |name| fs::read_to_string(name).unwrap_or_default();
    let figures = figures(&read("/proc/self/stat"), &read("/proc/self/status"));
    // One of them is the directory that is read.
    let open = fs::read_dir("/proc/self/fd").map_or(0, |files| files.count().saturating_sub(1));
    let most = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
    out.counter("process_cpu_seconds_total", "Total user and system CPU time in seconds.", figures.cpu_seconds);
    out.gauge("process_resident_memory_bytes", "Resident memory size in bytes.", figures.resident_bytes);
    out.gauge("process_virtual_memory_bytes", "Virtual memory size in bytes.", figures.virtual_bytes);
    out.gauge("process_threads", "Number of OS threads.", figures.threads);
    out.gauge("process_open_fds", "Open file descriptors.", open);
    out.gauge("process_max_fds", "Maximum number of open file descriptors.", most);
    out.gauge("process_start_time_seconds", "Process start time as a Unix timestamp.", started);
}

fn figures(stat: &str, status: &str) -> Figures {
    // The second field is the name of the program, which may hold anything; utime and stime are the 14th and 15th.
    let fields = stat.rsplit(')').next().unwrap_or_default().split_whitespace();
    let ticks: u64 = fields.skip(11).take(2).filter_map(|field| field.parse::<u64>().ok()).sum();
    let of = |name: &str| {
        let value = status.lines().find_map(|line| line.strip_prefix(name)?.split_whitespace().next());
        value.and_then(|value| value.parse::<u64>().ok()).unwrap_or(0)
    };
    Figures {
        cpu_seconds: ticks as f64 / TICKS_PER_SECOND,
        resident_bytes: of("VmRSS:") * 1024,
        virtual_bytes: of("VmSize:") * 1024,
        threads: of("Threads:"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_found_behind_any_program_name() {
        let stat =
            "42 (a) b) S 1 42 42 0 -1 4194560 900 0 3 0 250 50 7 9 20 0 12 0 5000 123 456 18446744073709551615\n";
        let status = "Name:\ta) b\nVmPeak:\t  999 kB\nVmSize:\t  200 kB\nVmRSS:\t   80 kB\nThreads:\t12\n";
        let expected = Figures { cpu_seconds: 3.0, resident_bytes: 81_920, virtual_bytes: 204_800, threads: 12 };
        assert_eq!(figures(stat, status), expected);
        assert_eq!(figures("", ""), Figures::default());
    }
}
