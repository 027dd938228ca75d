//! Hashes made by Dovecot's `doveadm pw`, `openssl passwd` and Python's hashlib, checked here.

use crate::auth::passwords::hashes::foreign::{ForeignError, Given, given, parse, weakness};
use model::limits::PASSWORD_HASH_BYTES_MAX;
use proptest::prelude::*;

const SECRET: &str = "Geheim-ä 1";

/// `doveadm pw -s SCHEME -p 'Geheim-ä 1'` of Dovecot 2.3.19, except where a comment says otherwise.
const HASHES: &[&str] = &[
    "{ARGON2ID}$argon2id$v=19$m=65536,t=3,p=1$1Hf7ylWJJ6PqCR/kWT2A/A$WPaKYZOcZshPQK+D4hp1VKdbhao4DwefjWebkrH8KWM",
    "{ARGON2I}$argon2i$v=19$m=32768,t=4,p=1$j3vF3KeN2wTYPGgX7iWM5A$TSXUpZ3GwAdrU/gKBmc+ZcTPi/UXmupSzdzYB3/RTew",
    "{SSHA512}WEmVvK9b6fqoGwdn7nAaurm9iQp3EcX+/GpsvW3myXGeuWVRxQq4kmQn0cl37FaUiechPFXB8TUoynsFriCbR185ol8=",
    "{SSHA256}+JBYd8ojyy2jRAjZQ9exp/inPKkINnCE5vf6gEOIHFK7MV3i",
    "{SSHA}1XLy9pJZ6jlWxSsFNi4DjewXw0Pq7gZ1",
    "{SHA512}NvkvVx6fWxsi0kS4TNaJx+Mmq8i2AVoU+S4cWrHEIvSzgCTE1BYNbJoP/GE9SJhfDS6uHh45e4s55nR/iB8Ffw==",
    "{SHA256}7yeQFGihyeX44CFr3BArIGLnvWmR5+LeI/8okabftRI=",
    "{SHA}e1ngQPDAX4W0oWbI71Kv0XoFUeQ=",
    "{SHA512-CRYPT}$6$cSc9j9sc0P.fg00p$saYUg0TSOMBZCTSAUOrUIFyFrphcipq.EGtwlqddp1KiC50ggOrson1q.NCPUfTFRreZWUgE7A0E1dFjLJL8W0",
    "{SHA512-CRYPT}$6$rounds=1000$VhYT/7LMOEnRbRfs$EYKeipIvzSbb2IhnjVkNDhoGjj3aWK/JwxOBYC6ueMrAjA13aPYJJ0jvl211vAUBV8fSw7H6Y5tykS17qu2sb0",
    "{SHA256-CRYPT}$5$ak.ToVjenExk/0YZ$/465XYfW9F3ETh3EhJalSoa4PtqxRcIf/bvDCqaYmK5",
    "{BLF-CRYPT}$2y$05$LJYSzzKAAdsWYytR3BZpbuzBuKdoT07coOovctAdwdCx8EqEO0SDi",
    "{PBKDF2}$1$LhBjJ1utleR7nOeO$5000$b430a23b6a64c6980d73dd8b209347b942c3d403",
    "{CRYPT}$2y$05$HvQ7IFXfoaC6l5WEykBl6.eKWdnP4DGO39TZbuRtvfMBZZIi0R9X6",
    "{SSHA512.HEX}b0aac1c69f094f51f358cd5dae49bf437cdd39a3dcacb3cab96d9cc5988a0ee21020faed4d9fe5449a95ec097e42ed0550ea2692db63053b72e6bc91bcc6210da9263268",
    "{SSHA512.b64}PsqNyf6gakwORt3tuiODOteFRtjsSBZO1fBOgGvOzKwdoTWmcGdgRSXUuLKvunNWRLD8Fq2xHyS+yjPG6fk+4FmKT68=",
    "{SHA512.HEX}36f92f571e9f5b1b22d244b84cd689c7e326abc8b6015a14f92e1c5ab1c422f4b38024c4d4160d6c9a0ffc613d48985f0d2eae1e1e397b8b39e6747f881f057f",
    "{ssha.hex}b51998cefba542bbf54cd404117e275003b68a0a80cfbd50",
    "{SHA512-CRYPT.B64}JDYkd05rWlFvRGNLQzlPTFYxcSRpWHNoL1hPRURmaVBkOWpLd3lyRnZDa1pxVFljeXdpVFVjZTlmS3V2a3JFdjRoSjJTamlEVGlzLnFvWTlNL1FEcy54Rm0vWHI1eWhZbjFXU0E4c0xQLg==",
    // The value of {SHA256.HEX}: without an encoding its length tells.
    "{SHA256}ef27901468a1c9e5f8e0216bdc102b2062e7bd6991e7e2de23ff2891a6dfb512",
    // openssl passwd -6 and -5, with and without a scheme.
    "{CRYPT}$6$abcdefgh$1D2K1n4ylBBvub.nwWG183qFb/RdhVRTmroqJg30L9MZ5q9wMcq7/kGxVm4VqSbCOWiXAjgjNv9xFmWwl8u3u0",
    "$6$abcdefgh$1D2K1n4ylBBvub.nwWG183qFb/RdhVRTmroqJg30L9MZ5q9wMcq7/kGxVm4VqSbCOWiXAjgjNv9xFmWwl8u3u0",
    "$5$abcdefgh$hW3lRBfgEjzLfI.Z9N/Tj6oH4VE6Dpv7V7RHdEgx6j2",
    "$2y$04$Fk9njYiJceSHgH9iBuuI5.Uees2UOXOoUgQHuiALQOp4Ix7DCtJ3W",
    "$argon2id$v=19$m=65536,t=3,p=1$1Hf7ylWJJ6PqCR/kWT2A/A$WPaKYZOcZshPQK+D4hp1VKdbhao4DwefjWebkrH8KWM",
    // hashlib.pbkdf2_hmac("sha1", secret, b"saltsalt", 1000)
    "{PBKDF2}$1$saltsalt$1000$d7316807a85769b5f0889813763436d2e05bf2cb",
];

/// Kinds that 0.3.0 does not verify, from `doveadm pw -u ann@example.org` and from Debian's crypt(3). `{ARGON2}`
/// is the value of `{ARGON2I}`.
const NEWER: &[&str] = &[
    "{SCRAM-SHA-1}4096,pr6HDD7ZHhq/jlbbtrw0NA==,SpXJ53qlGnONFI5wU13L1LP38ns=,DoY/j8XHVEo9oLiIarJ79EIxXqc=",
    "{SCRAM-SHA-256}4096,8L0Qx/l4KyVCW8yKxQSYUg==,vWtvRfMSRImpbQvHKI363tqw7z/ay1TPhF40wOgZpHA=,KEhPt0cpFYQRK0g4Fyo7ei9J83JPlilXmSMX++PJiSg=",
    "{ARGON2}$argon2i$v=19$m=32768,t=4,p=1$JTZqxBO8+SJPVeZmyUWQnQ$3gRUrKgdPB6a8/uY2IH+f3MYfR6MUoJcwpW4GBNCBh8",
    "{CRYPT}$y$j9T$F5Jx5fExrKuPp53xLKQ..1$jTSUymimk91fY5YOy7Z2m2sTTVA/ufX46lXLmlJr/M3",
    "$y$j75$abcd$A6zycI.ISimzpPp2O5SCbwNgvR19K4F3gK0xhzgEO9/",
    "{SHA512-CRYPT}$y$j75$$bDAramfOCFAP0FN5VuZPFZTsXdl9ZYBiQgkjxgnFaU6",
    "{CRYPT}$gy$j75$abcdefgh$o4tYBuOEw12v1PDmvHSKe.2kWhCqvb8CII2pyUG9/3C",
    "{CRYPT}$7$66..../....abcd$7OxItnMiEEFVdZLLpp.jdZwT6Uqf8eQkGmC0axmDjfC",
    "{CRYPT}$7$66....0....abcd$NESDbisjBvMnVXmWikgGJp7S9lcyPzVy/uSLQ6eBur0",
    "{CRYPT}$sha1$100$abcd$FFgNGfPkxRi.g79UEzMOZGEHaNs.",
    "{CRYPT}$6$a+=_-b$eStfOjR5nSvjYeH2ZDVc2VuPbeBtYlCYPbRyBEEDo5DN.EQlvEwYNuNDrH3xiM4BxMMdc.m8VrKPAkqJHMVfH.",
    "{CRYPT}$5$rounds=1000$a+=_-b$p.1yGrvPvzSdnXXSgOKUpGkF0Bukt4eHIgVySjrKnjA",
    "{CRYPT}$5$$PSsK8ATCQSf6H8Rw6hQymUv0X4zFbgtExCB1Z3tbkEC",
];

/// The same, for weak kinds. The second `{DIGEST-MD5}` is of `-u ann`; `{MD5}` also takes the values of plain MD5.
const WEAK: &[&str] = &[
    "{HMAC-MD5}dbdc8de648e0346750f74617bff6e9cb03ad8a585440cb54612c9286f0fdd4b2",
    "{CRAM-MD5}dbdc8de648e0346750f74617bff6e9cb03ad8a585440cb54612c9286f0fdd4b2",
    "{OTP}sha1 1024 5ee065e3be2fddfe d545957e1d783924",
    "{DES-CRYPT}WD0QKBwqOTJok",
    "{MD5-CRYPT}$1$UGpdxVJJ$W1EI04a7fbIyphXqNTgdf0",
    "{MD5}$1$/nyv/NVp$jdvuqk/.Aumv2nIrR9cAu1",
    "{PLAIN-MD4}113643aa3aec50a89d5c242520717d17",
    "{PLAIN-MD5}661ea037351c00a880996ebce24840b4",
    "{LDAP-MD5}Zh6gNzUcAKiAmW684khAtA==",
    "{SMD5}ulEQJINgOYVhAxso5hf9MD42hhs=",
    "{SMD5.HEX}9de95873c42d6084c52dbed3c654083896700947",
    "{DIGEST-MD5}813e056eca8ef588fd531ac6c207894c",
    "{DIGEST-MD5}aa855221e57836f5b9cecaeec51cf261",
    "{MD5}661ea037351c00a880996ebce24840b4",
    "{MD5}Zh6gNzUcAKiAmW684khAtA==",
    "$1$a+=_-b$DRTfF9eFNyepZWMI3HuFu/",
    "{CRYPT}$3$$0b745c0a8822e9921cb8c3822ab6d03c",
    "{CRYPT}_J9..abcdW0/DgnnVwoE",
    "{CRYPT}abqbjp/3X5HTIxvgQVeCIEqM",
];

fn fits(password: &[u8], hash: &str) -> bool {
    crate::auth::passwords::local::fits("ann@example.org", password, hash)
}

#[test]
fn a_password_of_several_blocks_counts_to_its_end() {
    let password = b"0123456789".repeat(7);
    for hash in [
        "{CRAM-MD5}8b1bc35b306097d1c4c7e7dd6f8526d4d28c031cf20e817116d646a2fa93c0da",
        "{MD5-CRYPT}$1$nb0IH8Gq$15QD1ymOcSaPdoURwog0j.",
        "{CRYPT}_J9..abcdikLjolFGypc",
        "{CRYPT}ab2wHQ4RTFVKIiW3q.mTH4/kdoYsrDcIIQc9gyAiGXePJQtkvwHkkBwsATzr5v9xZxZg6BPRSSelBHYqS6/cp5yypo8GkOhuPim4I",
    ] {
        assert!(fits(&password, hash), "{hash}");
        assert!(!fits(&password[..69], hash) && !fits(&password[..64], hash), "{hash}");
    }
}

#[test]
fn each_notation_fits_its_password_and_no_other() {
    for hash in [HASHES, NEWER, WEAK].concat() {
        let Ok(Given::Hash(stored)) = given(hash) else { panic!("{hash} is refused") };
        assert!(stored.starts_with('{'), "{hash}");
        assert!(fits(SECRET.as_bytes(), &stored), "{hash}");
        assert!(!fits(b"Geheim-a 1", &stored), "{hash}");
        assert!(!fits(b"", &stored), "{hash}");
        let is_unsalted = hash.starts_with("{SHA") && !hash.contains("-CRYPT");
        assert_eq!(weakness(&stored).is_some(), WEAK.contains(&hash) || is_unsalted, "{hash}");
    }
}

#[test]
fn plain_passwords_are_given_out_for_hashing_and_never_parsed_as_hashes() {
    for plain in [
        "{PLAIN}Geheim-ä 1",
        "{PLAIN-TRUNC}Geheim-ä 1",
        "{PLAIN-TRUNC}16-Geheim-ä 1",
        "{cleartext}Geheim-ä 1",
        "{PLAIN.B64}R2VoZWltLcOkIDE=",
        "{PLAIN.HEX}47656865696d2dc3a42031",
    ] {
        assert!(given(plain) == Ok(Given::Plain(SECRET.to_owned())), "{plain}");
        assert!(parse(plain).is_err());
        assert!(!fits(SECRET.as_bytes(), plain));
    }
}

#[test]
fn what_cannot_be_checked_is_refused_with_its_reason() {
    let reason = |text: &str| given(text).err().map(|error| error.to_string()).unwrap_or_else(|| panic!("{text}"));
    for text in ["", "secret", "{", "{}x", "{SSHA", "bQHLn4P3r3GPc", "{a b}x"] {
        assert_eq!(given(text).err(), Some(ForeignError::NoScheme), "{text}");
    }
    for scheme in ["SSHA512.ROT13", "NTLM"] {
        let text = format!("{{{}}}x", scheme.to_ascii_lowercase());
        assert_eq!(given(&text).err(), Some(ForeignError::Scheme(scheme.to_owned())), "{text}");
    }
    for text in [
        "{SSHA512}",
        "{SSHA512}###",
        "{SSHA}e1ngQPDAX4W0oWbI71Kv0XoFUeQ=",
        "{SHA}1XLy9pJZ6jlWxSsFNi4DjewXw0Pq7gZ1",
        "{SHA256}7yeQ",
        "{SHA256.HEX}xy",
        "{ARGON2ID}$argon2id$v=19$m=65536,t=3,p=1$1Hf7ylWJJ6PqCR/kWT2A/A",
        "{ARGON2ID}$argon2x$v=19$m=32768,t=4,p=1$j3vF3KeN2wTYPGgX7iWM5A$TSXUpZ3GwAdrU/gKBmc+ZcTPi/UXmupSzdzYB3/RTew",
        "{BLF-CRYPT}$2y$05$short",
        "{BLF-CRYPT}$6$abcdefgh$hW3lRBfgEjzLfI.Z9N/Tj6oH4VE6Dpv7V7RHdEgx6j2",
        "{SHA512-CRYPT}$6$abcdefgh$hW3lRBfgEjzLfI.Z9N/Tj6oH4VE6Dpv7V7RHdEgx6j2",
        "{SHA256-CRYPT}$5$rounds=999$abcdefgh$hW3lRBfgEjzLfI.Z9N/Tj6oH4VE6Dpv7V7RHdEgx6j2",
        "{SHA256-CRYPT}$5$abcdefgh$hW3lRBfgEjzLfI.Z9N/Tj6oH4VE6Dpv7V7RHdEgx6j2$",
        "{PBKDF2}$1$saltsalt$0$d7316807a85769b5f0889813763436d2e05bf2cb",
        "{PBKDF2}$1$saltsalt$1000$d731",
        "{CRYPT}$1$XXrVcyCN$vgoO7Nb4Qgxik11JucTx6",
        "{CRYPT}rl0uE4gvNRQ0",
        "{CRYPT}",
        "{CRYPT}$y$j9T$abcd$",
        "{CRYPT}$y$j9T/zzzzzz$abcd$4CK6y6XuALGUs9hzDHgDR/Ca1y61Qlr6lt1c1m3bjhA",
        "{SCRAM-SHA-1}4096,,,",
        "{OTP}md5 1 seed ",
        "{PLAIN.HEX}4",
    ] {
        assert!(matches!(given(text), Err(ForeignError::Value(_))), "{text}: {}", reason(text));
    }
    assert!(reason("{PLAIN-TRUNC}6-Geheim").contains("only the start"));
    assert!(reason("$md5$abcd$$kuvAKpblD7UsuqGXm1zFJ0").contains("SunMD5"));
    assert_eq!(given(&format!("{{SSHA}}{}", "A".repeat(PASSWORD_HASH_BYTES_MAX))).err(), Some(ForeignError::Long));
}

#[test]
fn hashes_that_would_hold_a_processor_are_refused() {
    for text in [
        "{ARGON2ID}$argon2id$v=19$m=262145,t=3,p=1$1Hf7ylWJJ6PqCR/kWT2A/A$WPaKYZOcZshPQK+D4hp1VKdbhao4DwefjWebkrH8KWM",
        "{ARGON2ID}$argon2id$v=19$m=65536,t=11,p=1$1Hf7ylWJJ6PqCR/kWT2A/A$WPaKYZOcZshPQK+D4hp1VKdbhao4DwefjWebkrH8KWM",
        "{ARGON2ID}$argon2id$v=19$m=65536,t=3,p=17$1Hf7ylWJJ6PqCR/kWT2A/A$WPaKYZOcZshPQK+D4hp1VKdbhao4DwefjWebkrH8KWM",
        "{SCRAM-SHA-1}1000001,pr6HDD7ZHhq/jlbbtrw0NA==,SpXJ53qlGnONFI5wU13L1LP38ns=,DoY/j8XHVEo9oLiIarJ79EIxXqc=",
        "{CRYPT}$y$jET$F5Jx5fExrKuPp53xLKQ..1$jTSUymimk91fY5YOy7Z2m2sTTVA/ufX46lXLmlJr/M3",
        "{CRYPT}$7$zzzzzzzzzzzabcd$7OxItnMiEEFVdZLLpp.jdZwT6Uqf8eQkGmC0axmDjfC",
        "{CRYPT}$7$66......z..abcd$7OxItnMiEEFVdZLLpp.jdZwT6Uqf8eQkGmC0axmDjfC",
        "{CRYPT}$sha1$1000001$abcd$FFgNGfPkxRi.g79UEzMOZGEHaNs.",
        "{OTP}sha1 1000001 5ee065e3be2fddfe d545957e1d783924",
        "{CRYPT}_zzzzabcdW0/DgnnVwoE",
        "{BLF-CRYPT}$2y$16$LJYSzzKAAdsWYytR3BZpbuzBuKdoT07coOovctAdwdCx8EqEO0SDi",
        "{SHA256-CRYPT}$5$rounds=1000001$abcdefgh$hW3lRBfgEjzLfI.Z9N/Tj6oH4VE6Dpv7V7RHdEgx6j2",
        "{PBKDF2}$1$saltsalt$1000001$d7316807a85769b5f0889813763436d2e05bf2cb",
    ] {
        assert!(matches!(given(text), Err(ForeignError::Cost(_))), "{text}");
        assert!(!fits(SECRET.as_bytes(), text), "not even when it is stored");
    }
}

proptest! {
    #[test]
    fn arbitrary_text_is_parsed_or_refused(
        text in ".{0,80}", scheme in prop::sample::select([HASHES, NEWER, WEAK].concat()), cut in 0usize..140
    ) {
        let _ = given(&text);
        let _ = given(&format!("{{SSHA256}}{text}"));
        let _ = given(&format!("{{PBKDF2}}$1${text}"));
        let cut = scheme.chars().take(cut).collect::<String>();
        let _ = given(&cut);
        let _ = given(&format!("{cut}{text}"));
    }
}
