"""The accounts and aliases. Ann gets every message, and one of `COLLEAGUES` gets it with her."""

NUMBER = 'if header :matches "X-Day" "*" { set "number" "${1}"; }'

SCRIPTS = {
    "ann": """require ["vacation", "imap4flags", "spamtest", "relational", "comparator-i;ascii-numeric"];
        if spamtest :value "ge" :comparator "i;ascii-numeric" "1" { addflag "scanned"; }
        vacation "I am away until Monday."; keep;""",
    "sorter": 'require "include"; include :global "sort";',
    "redirector": 'require "copy"; redirect :copy "redirected@outside.example";',
    "rejecter": 'require "reject"; reject "No mail today.";',
    "erejecter": 'require "ereject"; ereject "No mail today.";',
    "discarder": "discard; stop;",
    "notifier": f"""require ["enotify", "variables"]; {NUMBER}
        notify :message "notice-of-${{number}}" "mailto:pager@outside.example";""",
    "editor": 'require "editheader"; deleteheader "Subject"; addheader "Subject" "edited";',
    "stripper": """require ["foreverypart", "mime", "replace", "extracttext", "variables"];
        foreverypart {
            if header :mime :type "Content-Type" "text" { extracttext :first 50 "beginning"; }
            if header :mime :type "Content-Type" ["application", "image"] { replace "A file was removed."; }
        }""",
    "encloser": 'require "enclose"; enclose :subject "enclosed" "Take care.";',
    "deduplicator": 'require ["duplicate", "fileinto", "mailbox"]; if duplicate { fileinto :create "Again"; }',
}
GLOBAL_SCRIPT = 'require ["fileinto", "mailbox", "imap4flags"]; fileinto :create :flags "\\\\Flagged" "Sorted";'
# `away` has the vacation response of JMAP, `full` a quota of one message.
ACCOUNTS = [*SCRIPTS, "seller", "away", "full"]
ALIASES = {
    "sales": ["seller@example.org", "partner@outside.example"],
    "team": ["away@example.org", "seller@example.org"],
}
COLLEAGUES = [name for name in SCRIPTS if name != "ann"] + ["sales"]
# Mail for them causes none to outside.
SILENT = ["sorter", "discarder", "editor", "stripper", "encloser", "deduplicator"]
