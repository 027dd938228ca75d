//! Linux-PAM, loaded at run time. This is the only unsafe code of the workspace, and only the PAM helper's worker
//! process runs it. Types and constants are those of `security/_pam_types.h`.

use std::ffi::{CStr, c_char, c_int, c_uint, c_void};
use std::mem::transmute;
use std::ptr;

const SUCCESS: c_int = 0;
const BUF_ERR: c_int = 5;
const PERM_DENIED: c_int = 6;
const AUTH_ERR: c_int = 7;
const USER_UNKNOWN: c_int = 10;
const MAXTRIES: c_int = 11;
const NEW_AUTHTOK_REQD: c_int = 12;
const ACCT_EXPIRED: c_int = 13;
const CONV_ERR: c_int = 19;
const AUTHTOK_EXPIRED: c_int = 27;

const ITEM_RHOST: c_int = 4;
const ITEM_FAIL_DELAY: c_int = 10;

const PROMPT_ECHO_OFF: c_int = 1;
const ERROR_MSG: c_int = 3;
const TEXT_INFO: c_int = 4;

/// Overrides `nullok`, with which a user without a password would pass with any.
const DISALLOW_NULL_AUTHTOK: c_int = 1;

/// Where pam_start(3) looks for a service's file.
const SYSTEM_DIRECTORY: &CStr = c"/etc/pam.d";

#[repr(C)]
struct Message {
    style: c_int,
    text: *const c_char,
}

#[repr(C)]
struct Response {
    text: *mut c_char,
    code: c_int,
}

#[repr(C)]
struct Conversation {
    converse: unsafe extern "C" fn(c_int, *const *const Message, *mut *mut Response, *const c_char) -> c_int,
    password: *const c_char,
}

type Handle = *mut c_void;
type Start = unsafe extern "C" fn(*const c_char, *const c_char, *const Conversation, *mut Handle) -> c_int;
type StartConfdir =
    unsafe extern "C" fn(*const c_char, *const c_char, *const Conversation, *const c_char, *mut Handle) -> c_int;
type SetItem = unsafe extern "C" fn(Handle, c_int, *const c_void) -> c_int;
type Call = unsafe extern "C" fn(Handle, c_int) -> c_int;
type Describe = unsafe extern "C" fn(Handle, c_int) -> *const c_char;

/// The loaded library. It is never unloaded.
pub struct Library {
    start: Start,
    /// Since Linux-PAM 1.4; RHEL 8 has 1.3.
    start_confdir: Option<StartConfdir>,
    set_item: SetItem,
    authenticate: Call,
    acct_mgmt: Call,
    end: Call,
    strerror: Describe,
}

/// The input of one transaction.
pub struct Login<'a> {
    /// Contains the service's file.
    pub directory: &'a CStr,
    /// `PAM_SERVICE`.
    pub service: &'a CStr,
    /// `PAM_USER`.
    pub user: &'a CStr,
    /// The answer to every hidden prompt.
    pub password: &'a CStr,
    /// `PAM_RHOST`.
    pub remote_host: &'a CStr,
}

/// A failed transaction.
#[derive(Debug)]
pub struct Error {
    /// Whether the password was accepted, and the account check failed.
    pub authenticated: bool,
    /// Whether the modules refused the user, as opposed to failing themselves.
    pub refused: bool,
    /// From pam_strerror(3).
    pub text: String,
}

impl Library {
    /// Loads `libpam.so.0`.
    ///
    /// # Errors
    /// The dynamic linker's message.
    pub fn load() -> Result<Library, String> {
        // SAFETY: dlerror returns null or a string that is valid until this thread's next call.
        let found = |at: *mut c_void| if at.is_null() { Err(unsafe { copy(libc::dlerror()) }) } else { Ok(at) };
        // SAFETY: libpam's initialisers have no preconditions. Global, for modules that do not link it themselves.
        let library = found(unsafe { libc::dlopen(c"libpam.so.0".as_ptr(), libc::RTLD_NOW | libc::RTLD_GLOBAL) })?;
        // SAFETY: the library is open, and the name is a C string.
        let symbol = |name: &CStr| found(unsafe { libc::dlsym(library, name.as_ptr()) });
        // SAFETY: no pointer is null, and the signatures are those of `security/pam_appl.h`.
        unsafe {
            Ok(Library {
                start: transmute::<*mut c_void, Start>(symbol(c"pam_start")?),
                start_confdir: symbol(c"pam_start_confdir").ok().map(|at| transmute::<*mut c_void, StartConfdir>(at)),
                set_item: transmute::<*mut c_void, SetItem>(symbol(c"pam_set_item")?),
                authenticate: transmute::<*mut c_void, Call>(symbol(c"pam_authenticate")?),
                acct_mgmt: transmute::<*mut c_void, Call>(symbol(c"pam_acct_mgmt")?),
                end: transmute::<*mut c_void, Call>(symbol(c"pam_end")?),
                strerror: transmute::<*mut c_void, Describe>(symbol(c"pam_strerror")?),
            })
        }
    }

    /// Runs the service's `auth` stack and then its `account` stack. Blocks for as long as the modules do.
    ///
    /// # Errors
    /// The first failure.
    pub fn check(&self, login: &Login) -> Result<(), Error> {
        let Login { directory, service, user, password, remote_host } = login;
        let conversation = Conversation { converse, password: password.as_ptr() };
        let mut handle = ptr::null_mut();
        // SAFETY: the strings and the conversation outlive the handle, which is used only between a successful start
        // and its end. Each item has the type that pam_set_item(3) gives it.
        unsafe {
            let mut code = if *directory == SYSTEM_DIRECTORY {
                (self.start)(service.as_ptr(), user.as_ptr(), &conversation, &mut handle)
            } else if let Some(start) = self.start_confdir {
                start(service.as_ptr(), user.as_ptr(), &conversation, directory.as_ptr(), &mut handle)
            } else {
                let text = "another directory than /etc/pam.d needs Linux-PAM 1.4".to_owned();
                return Err(Error { authenticated: false, refused: false, text });
            };
            if code != SUCCESS {
                return Err(self.error(code, false));
            }
            code = (self.set_item)(handle, ITEM_RHOST, remote_host.as_ptr().cast());
            if code == SUCCESS {
                code = (self.set_item)(handle, ITEM_FAIL_DELAY, skip_delay as *const c_void);
            }
            if code == SUCCESS {
                code = (self.authenticate)(handle, DISALLOW_NULL_AUTHTOK);
            }
            let authenticated = code == SUCCESS;
            if authenticated {
                code = (self.acct_mgmt)(handle, DISALLOW_NULL_AUTHTOK);
            }
            (self.end)(handle, code);
            if code == SUCCESS { Ok(()) } else { Err(self.error(code, authenticated)) }
        }
    }

    fn error(&self, code: c_int, authenticated: bool) -> Error {
        let refusals = [PERM_DENIED, AUTH_ERR, USER_UNKNOWN, MAXTRIES, NEW_AUTHTOK_REQD, ACCT_EXPIRED, AUTHTOK_EXPIRED];
        // SAFETY: Linux-PAM ignores the handle and returns a static string.
        let text = unsafe { copy((self.strerror)(ptr::null_mut(), code)) };
        Error { authenticated, refused: refusals.contains(&code), text }
    }
}

/// The node delays failed logins itself, and equally for users that do not exist.
extern "C" fn skip_delay(_status: c_int, _microseconds: c_uint, _data: *mut c_void) {}

/// Answers hidden prompts with the password, ignores notices, and fails on any other question.
///
/// # Safety
/// As in pam_conv(3). `password` is a C string.
unsafe extern "C" fn converse(
    count: c_int,
    messages: *const *const Message,
    out: *mut *mut Response,
    password: *const c_char,
) -> c_int {
    let Ok(count @ 1..) = usize::try_from(count) else { return CONV_ERR };
    // SAFETY: there are `count` pointers to messages.
    let styles: Vec<c_int> = (0..count).map(|index| unsafe { (**messages.add(index)).style }).collect();
    if !styles.iter().all(|style| [PROMPT_ECHO_OFF, ERROR_MSG, TEXT_INFO].contains(style)) {
        return CONV_ERR;
    }
    // Some modules pass no place for the responses to notices.
    if out.is_null() {
        return if styles.contains(&PROMPT_ECHO_OFF) { CONV_ERR } else { SUCCESS };
    }
    // SAFETY: the array has `count` zeroed elements. The module frees it and its strings with free(3), and treats a
    // null string as no answer.
    unsafe {
        let responses = libc::calloc(count, size_of::<Response>()).cast::<Response>();
        if responses.is_null() {
            return BUF_ERR;
        }
        for index in (0..count).filter(|index| styles[*index] == PROMPT_ECHO_OFF) {
            (*responses.add(index)).text = libc::strdup(password);
        }
        *out = responses;
    }
    SUCCESS
}

/// # Safety
/// `text` is null or a C string.
unsafe fn copy(text: *const c_char) -> String {
    if text.is_null() {
        return String::new();
    }
    // SAFETY: the caller's guarantee.
    unsafe { CStr::from_ptr(text) }.to_string_lossy().into_owned()
}
