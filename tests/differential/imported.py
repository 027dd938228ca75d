"""With `--imported`, nobody sets the cluster up: `import postfix` brings each site from the running judge."""

import json
import os
import subprocess
from dataclasses import replace

from against_postfix import AgainstPostfix
from nodes import Cluster


def without_full_mailboxes(site):
    """Dovecot's have a quota of one byte. With that, mailnode would refuse each message as too large."""
    accounts = (replace(account, quota=account.quota and "roomy") for account in site.accounts)
    return replace(site, accounts=tuple(accounts))


class BareCluster(Cluster):
    def configure(self, _number, _site):
        return []


class AfterImport(AgainstPostfix):
    def configure(self, sites):
        super().configure(sites)
        postfix, dovecot = self.reference.postfix, self.reference.dovecot
        command = self.cluster.nodes[0].command("import", "postfix")
        command += ["--postfix-config", postfix.directory, "--dovecot-config", dovecot.directory / "dovecot.conf"]
        environment = postfix.environment | {"PATH": f"{postfix.root}/usr/sbin:{os.environ['PATH']}"}

        # The judge has parameters for its private directories and for scripts, which the import does not know.
        dry = subprocess.run([*command, "--dry-run", "--json"], env=environment, capture_output=True, check=False)
        command += [f"--accept={it['place']}" for it in json.loads(dry.stdout)["lines"] if it["status"] == "unsafe"]

        done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        if done.returncode:
            raise RuntimeError(f"the import has failed:\n{done.stdout}{done.stderr}")

        for number, site in sites.items():
            for account in site.accounts:
                self.cluster.create_login(number, account.address)
