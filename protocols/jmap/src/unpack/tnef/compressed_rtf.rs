//! Decompresses the RTF of a message (MS-OXRTFCP).

const WINDOW: usize = 4096;
const DICTIONARY: &[u8; 207] = b"{\\rtf1\\ansi\\mac\\deff0\\deftab720{\\fonttbl;}{\\f0\\fnil \\froman \\fswiss \
    \\fmodern \\fscript \\fdecor MS Sans SerifSymbolArialTimes New RomanCourier{\\colortbl\\red0\\green0\\blue0\r\n\
    \\par \\pard\\plain\\f0\\fs20\\b\\i\\u\\tab\\tx";

/// `None` if the input is damaged or the result is longer than `bytes_max`.
pub fn decompress(input: &[u8], bytes_max: usize) -> Option<Vec<u8>> {
    // Compressed size, size, method and checksum.
    let (header, data) = input.split_at_checked(16)?;
    let size = u32::from_le_bytes(header[4..8].try_into().ok()?) as usize;
    match &header[8..12] {
        _ if size > bytes_max => None,
        b"MELA" => data.get(..size).map(<[u8]>::to_vec),
        b"LZFu" => expand(data, size),
        _ => None,
    }
}

fn expand(data: &[u8], size: usize) -> Option<Vec<u8>> {
    let (mut output, mut data) = (DICTIONARY.to_vec(), data.iter().copied());
    let end = DICTIONARY.len() + size;
    'runs: while output.len() < end {
        let control = data.next()?;
        for bit in 0..8 {
            if output.len() >= end {
                break;
            }
            if control & (1 << bit) == 0 {
                output.push(data.next()?);
                continue;
            }
            // Twelve bits of offset in a circular window, and four of length.
            let reference = usize::from(u16::from_be_bytes([data.next()?, data.next()?]));
            let distance = (output.len() + WINDOW - (reference >> 4)) % WINDOW;
            if distance == 0 {
                break 'runs;
            }
            for _ in 0..(reference & 0xf) + 2 {
                output.push(output.len().checked_sub(distance).map_or(0, |at| output[at]));
            }
        }
    }
    output.truncate(end);
    Some(output.split_off(DICTIONARY.len()))
}
