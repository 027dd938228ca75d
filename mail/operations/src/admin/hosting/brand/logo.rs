//! Checks a logo by its bytes: type, size and pixels. The node never decodes it.

use crate::limits::admin::{LOGO_BYTES_MAX, LOGO_SIDE_PIXELS_MAX};
use imagesize::{ImageSize, ImageType};
use mail_core::brand::StoredLogo;

/// Why a file is no logo.
#[derive(Debug, PartialEq, thiserror::Error)]
pub(super) enum LogoError {
    #[error("the logo cannot be SVG, which can contain scripts; export it as PNG")]
    Svg,
    #[error("the logo must be a PNG, JPEG or WebP image")]
    Type,
    #[error("the logo is larger than {} KiB; scale it down, 512 pixels are plenty", LOGO_BYTES_MAX / 1024)]
    Bytes,
    #[error("the logo has {0} by {1} pixels, and can have at most {LOGO_SIDE_PIXELS_MAX} on each side")]
    Pixels(usize, usize),
    #[error("the logo's file is damaged or incomplete")]
    Damaged,
}

pub(super) fn check(bytes: &[u8]) -> Result<StoredLogo, LogoError> {
    let has = |marker: &[u8]| bytes.windows(marker.len()).any(|window| window == marker);
    let (media_type, is_whole) = match imagesize::image_type(bytes) {
        Ok(ImageType::Png) => ("image/png", has(b"IHDR") && has(b"IEND")),
        // The marker "end of image".
        Ok(ImageType::Jpeg) => ("image/jpeg", has(b"\xff\xd9")),
        Ok(ImageType::Webp) => ("image/webp", riff_length(bytes).is_some_and(|length| length <= bytes.len())),
        _ if has(b"<svg") => return Err(LogoError::Svg),
        _ => return Err(LogoError::Type),
    };
    if bytes.len() > LOGO_BYTES_MAX {
        return Err(LogoError::Bytes);
    }

    let ImageSize { width, height } = imagesize::blob_size(bytes).map_err(|_| LogoError::Damaged)?;
    if !is_whole || width.min(height) == 0 {
        return Err(LogoError::Damaged);
    }
    if width.max(height) > LOGO_SIDE_PIXELS_MAX {
        return Err(LogoError::Pixels(width, height));
    }
    Ok(StoredLogo::new(bytes, media_type, width, height))
}

/// The length of the whole file, by its header (RFC 9649 section 2.4).
fn riff_length(bytes: &[u8]) -> Option<usize> {
    let length = u32::from_le_bytes(bytes.get(4..8)?.try_into().ok()?);
    usize::try_from(length).ok()?.checked_add(8)
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;

    /// 3 by 2 pixels each, written by Pillow.
    const PNG: &str = "iVBORw0KGgoAAAANSUhEUgAAAAMAAAACCAIAAAASFvFNAAAAEElEQVR42mNsYIACJhiDAQAJvACESWjS7AAAAABJRU5E\
        rkJggg==";
    const JPEG: &str = "/9j/4AAQSkZJRgABAQAAAQABAAD/2wBDAAgGBgcGBQgHBwcJCQgKDBQNDAsLDBkSEw8UHRofHh0aHBwgJC4nICIsIxwc\
        KDcpLDAxNDQ0Hyc5PTgyPC4zNDL/wAALCAACAAMBAREA/8QAFAABAAAAAAAAAAAAAAAAAAAAAP/EABQQAQAAAAAAAAAA\
        AAAAAAAAAAD/2gAIAQEAAD8AP//Z";
    const WEBP: &str = "UklGRjgAAABXRUJQVlA4ICwAAACQAQCdASoDAAIAAUAmJaACdLoAA5gA/vpXd/G83mta3/7B3/5wH/zgP6KAAA==";

    #[test]
    fn whole_images_of_three_types_are_logos() {
        for (base64, media_type) in [(PNG, "image/png"), (JPEG, "image/jpeg"), (WEBP, "image/webp")] {
            let bytes = STANDARD.decode(base64).unwrap();
            assert!(check(&bytes) == Ok(StoredLogo::new(&bytes, media_type, 3, 2)), "{media_type}");
            for length in 0..bytes.len() - 4 {
                assert!(check(&bytes[..length]).is_err(), "{media_type} cut at {length}");
            }
        }
    }

    #[test]
    fn each_refusal_has_its_reason() {
        let png = STANDARD.decode(PNG).unwrap();
        let mut wide = png.clone();
        wide[16..20].copy_from_slice(&2049_u32.to_be_bytes());

        for (bytes, error) in [
            (b"<?xml version=\"1.0\"?>\n<svg xmlns=\"http://www.w3.org/2000/svg\"/>".to_vec(), LogoError::Svg),
            (b"GIF89a\x03\0\x02\0\0\0\0;".to_vec(), LogoError::Type),
            ([png, vec![0; LOGO_BYTES_MAX]].concat(), LogoError::Bytes),
            (wide, LogoError::Pixels(2049, 2)),
        ] {
            assert_eq!(check(&bytes).err(), Some(error));
        }
    }
}
