//! The size of a run, and the share of seeds that has each kind of client and fault.

use crate::network::Machine;
use std::time::Duration;

/// A script that leads into a rare branch. Ordinary seeds draw one now and then; [`Settings::playing`] forces it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scenario {
    /// A node's disk hangs, is slow or is full.
    Disk,
    /// The clock of one node jumps, or those of all.
    Clock,
    /// A node boots with a clock that is weeks ahead.
    BootAhead,
    /// A node is rolled back, and a peer knows its later state.
    OldData,
    /// A node is catching up.
    Behind,
    /// A sender retries after a 451.
    Retry,
    /// A machine dies during a large COPY, and its client goes on from what it sees.
    HangUp,
    /// One full node is away, the other is destroyed, and the witness has the mail.
    LostFullNode,
    /// The witness becomes a full node.
    Promotion,
    /// Two machines join in a history that is then lost, so that both histories have a quorum.
    TwoJoins,
}

impl Scenario {
    fn of_name(name: &str) -> Option<Self> {
        Some(match name {
            "disk" => Scenario::Disk,
            "clock" => Scenario::Clock,
            "boot-ahead" => Scenario::BootAhead,
            "old-data" => Scenario::OldData,
            "behind" => Scenario::Behind,
            "retry" => Scenario::Retry,
            "hang-up" => Scenario::HangUp,
            "lost-full-node" => Scenario::LostFullNode,
            "promotion" => Scenario::Promotion,
            "two-joins" => Scenario::TwoJoins,
            _ => return None,
        })
    }
}

/// How long and how much.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// Machines of the cluster.
    pub machines: Machine,
    /// Local domains that no client uses: they make the directory large.
    pub domains: u32,
    /// How long things go wrong, in simulated time.
    pub length: Duration,
    /// Steps of each client.
    pub steps: u64,
    /// How many seeds in a hundred exchange machines; they last twice as long.
    pub changes_percent: u64,
    /// How many seeds in a hundred have clients that speak IMAP and SMTP as well. Those that have none are as they are
    /// with 0.
    pub sessions_percent: u64,
    /// How many seeds in a hundred have clients that speak JMAP, POP3 and more. The others are as they are with 0.
    pub jmap_percent: u64,
    /// How many seeds in a hundred have disks that fail. Those that have none are as they are with 0.
    pub disk_errors_percent: u64,
    /// How many seeds in a hundred have damaged files and a scrub. Those that have none are as they are with 0.
    pub damage_percent: u64,
    /// How many seeds in a hundred run a backup to a target that fails. The others are as they are with 0.
    pub backup_percent: u64,
    /// How many seeds in a hundred have an administrator. The others are as they are with 0.
    pub admin_percent: u64,
    /// How many seeds in a hundred, of those with an administrator, have mail clients too. The others are as with 0.
    pub mixed_percent: u64,
    /// How many seeds in a hundred, of those without an administrator, start at the format of an earlier release and
    /// are upgraded during the faults.
    pub upgrade_percent: u64,
    /// How many seeds in a hundred have nodes that are alive and wrong. The others are as they are with 0.
    pub sickness_percent: u64,
    /// How many seeds in a hundred, with three machines, run only the scenario of diverged histories.
    pub divergence_percent: u64,
    /// How many seeds in a hundred, with five or more machines and no upgrade, have zones.
    pub zones_percent: u64,
    /// How many seeds in a hundred, with three or more machines, have a witness and no upgrade. The others are as they
    /// are with 0.
    pub witness_percent: u64,
    /// How many seeds in a hundred, of those with mail clients, have clients of CalDAV and CardDAV too. The others are
    /// as they are with 0.
    pub dav_percent: u64,
    /// How many seeds in a hundred, of those without an administrator, have users of masked addresses. The others are
    /// as they are with 0.
    pub masks_percent: u64,
    /// How many seeds in a hundred, of those with JMAP clients, have one that asks for reminders. The others are as
    /// they are with 0.
    pub reminders_percent: u64,
    /// How many seeds in a hundred end with lasting cuts of links. The others are as they are with 0.
    pub links_percent: u64,
    /// What a seed plays instead of the scenario that it draws. Set by [`Settings::playing`].
    pub scenario: Option<Scenario>,
}

impl Default for Settings {
    fn default() -> Self {
        Settings {
            machines: 3,
            domains: 0,
            length: Duration::from_secs(8),
            steps: 12,
            changes_percent: 40,
            sessions_percent: 50,
            jmap_percent: 50,
            disk_errors_percent: 50,
            damage_percent: 20,
            backup_percent: 20,
            admin_percent: 15,
            mixed_percent: 50,
            upgrade_percent: 30,
            sickness_percent: 35,
            divergence_percent: 8,
            zones_percent: 60,
            witness_percent: 0,
            dav_percent: 0,
            masks_percent: 0,
            reminders_percent: 0,
            links_percent: 40,
            scenario: None,
        }
    }
}

impl Settings {
    /// Makes every seed play this scenario: turns on what it needs, and turns off what would prevent it.
    pub fn playing(self, scenario: Scenario) -> Self {
        let plain = Settings {
            scenario: Some(scenario),
            machines: 3,
            admin_percent: 0,
            changes_percent: 0,
            damage_percent: 0,
            divergence_percent: 0,
            links_percent: 0,
            sickness_percent: 0,
            upgrade_percent: 0,
            ..self
        };

        match scenario {
            Scenario::Disk | Scenario::Clock | Scenario::BootAhead | Scenario::OldData | Scenario::Behind => {
                Settings { sickness_percent: 100, ..plain }
            }
            Scenario::Retry | Scenario::HangUp => Settings { sickness_percent: 100, sessions_percent: 100, ..plain },
            Scenario::LostFullNode | Scenario::Promotion => Settings { witness_percent: 100, ..plain },
            Scenario::TwoJoins => Settings { divergence_percent: 100, ..plain },
        }
    }

    /// Applies an option of `sim`; `None` when it or its value is invalid.
    pub fn set(&mut self, option: &str, value: &str) -> Option<()> {
        let percent = || value.parse::<u64>().ok();
        match option {
            "--machines" => self.machines = value.parse().ok()?,
            "--domains" => self.domains = value.parse().ok()?,
            "--changes" => self.changes_percent = percent()?,
            "--sessions" => self.sessions_percent = percent()?,
            "--jmap" => self.jmap_percent = percent()?,
            "--disk-errors" => self.disk_errors_percent = percent()?,
            "--damage" => self.damage_percent = percent()?,
            "--backup" => self.backup_percent = percent()?,
            "--admin" => self.admin_percent = percent()?,
            "--mixed" => self.mixed_percent = percent()?,
            "--upgrade" => self.upgrade_percent = percent()?,
            "--sickness" => self.sickness_percent = percent()?,
            "--divergence" => self.divergence_percent = percent()?,
            "--zones" => self.zones_percent = percent()?,
            "--witness" => self.witness_percent = percent()?,
            "--dav" => self.dav_percent = percent()?,
            "--reminders" => self.reminders_percent = percent()?,
            "--masks" => self.masks_percent = percent()?,
            "--links" => self.links_percent = percent()?,
            "--scenario" => *self = self.playing(Scenario::of_name(value)?),
            _ => return None,
        }
        Some(())
    }
}
