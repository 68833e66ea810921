use super::*;
use hongyan_config::masks::Masks;
use proptest::{collection::vec, prelude::*, sample::select};

const ALL: &str = "phone,email,link";
const FILE: &str = "https://im.example.com/v1/files/0171392001200171392001200171392a";

static MASKER: LazyLock<Masker> = LazyLock::new(|| Masker::new(&["https://im.example.com/", ""]));

fn check(masks: &str, text: &str) -> Verdict<String> {
    MASKER.check(Masks::from(masks).all(), Part::Text, text, &mut Masked::new())
}

/// What readers see.
fn shown(masks: &str, text: &str) -> String {
    match check(masks, text) {
        Verdict::Pass => text.into(),
        Verdict::Replaced(text) => text,
        Verdict::Blocked(cause) => panic!("{text} is refused: {cause:?}"),
    }
}

/// The 200 texts of a file in which more or fewer letters and digits are hidden than its labels say.
fn mistakes(file: &str) -> Vec<String> {
    let letters = |text: &str| text.replace(|c: char| !c.is_alphanumeric(), "");
    let texts: Vec<_> = file.lines().filter(|line| !line.starts_with("# ")).collect();
    assert_eq!(texts.len(), 200);

    let mistake = |labelled: &str| {
        let text = labelled.replace(['⟦', '⟧'], "");
        let kept: String = labelled.split(['⟦', '⟧']).step_by(2).collect();
        let shown = shown(ALL, &text);
        (letters(&shown) != letters(&kept)).then(|| format!("{text} => {shown}"))
    };
    texts.into_iter().filter_map(mistake).collect()
}

#[test]
fn the_labelled_texts_have_the_rates_that_the_manual_states() {
    let missed = mistakes(include_str!("masked.txt"));
    let damaged = mistakes(include_str!("unmasked.txt"));
    assert_eq!((missed.len(), damaged.len()), (5, 0), "{missed:#?} {damaged:#?}");
}

#[test]
fn each_mask_hides_only_its_kind() {
    let text = "0171 3920012, ann@example.com, example.com/0171392001";
    assert_eq!(shown("phone", text), "•••, ann@example.com, example.com/0171392001");
    assert_eq!(shown("email", text), "0171 3920012, •••, example.com/0171392001");
    assert_eq!(shown("link", text), "0171 3920012, ann@example.com, •••");
    assert_eq!(shown("phone", "https://wa.me/491713920012"), "https://wa.me/•••");
}

#[test]
fn a_refusing_mask_counts_even_within_one_that_hides() {
    let refused = Verdict::Blocked(Cause::Mask(MaskKind::Phone));
    assert_eq!(check("email,phone:refuse", "13800138000@example.com"), refused);
}

#[test]
fn markdown_conceals_nothing_and_stays_if_it_can() {
    assert_eq!(shown(ALL, "**Call** 0171 3920012"), "**Call** •••");
    assert_eq!(shown(ALL, "[https://a.example](https://b.example)"), "[•••](•••)");
    for text in ["01**71**39`200`12", "0171&nbsp;3920012", "ann@exam**ple**.com", r"exam\*\*ple.c\*\*om"] {
        assert_eq!(shown(ALL, text), HIDDEN, "{text}");
    }
    assert_eq!(shown("phone", "0171[39](https://example.com)20012"), HIDDEN);
}

#[test]
fn only_the_links_of_own_files_stay() {
    let text = format!("{FILE}?download and ![]({FILE})");
    assert_eq!(check("phone,link,/[0-9]{9}/", &text), Verdict::Pass);
    assert_eq!(check(ALL, &FILE.replace("https://im.example.com", "http://localhost:8080")), Verdict::Pass);
    for host in ["other.example.com", "im.example.com.example", "localhost.example", "localhost/13800138000"]
    {
        assert_eq!(shown(ALL, &FILE.replace("im.example.com", host)), HIDDEN, "{host}");
    }
    assert_eq!(shown(ALL, &format!("{FILE}?0171-3920012")), format!("{FILE}?•••"));
}

#[test]
fn names_in_code_are_no_links() {
    for text in [
        "console.info(a) and df.info()",
        "e.target.id",
        "this.logger.info(a)",
        "Node.js/Deno on 3.Mai/4.Mai",
        "25 Euro inkl.MwSt/Versand, z.B.Mo/Di",
        "Any colour is ok.Red/blue preferred",
        "math.pi/2",
        "Treffen 12.Okt.Berlin, St.Pauli.Hamburg",
        "import java.io.File;\nusing System.Net;\nimport java.net.URL;",
        "We use ASP.NET and socket.io",
    ] {
        assert_eq!(check(ALL, text), Verdict::Pass, "{text}");
    }
    for link in ["example.net.au", "example.io/a(b)", "ann.example.app", "s.id/ann", "asp.net/ann"] {
        assert_eq!(shown(ALL, link), HIDDEN, "{link}");
    }
    assert_eq!(shown(ALL, "example.com（便宜）, example.net; it is"), "•••（便宜）, •••; it is");
}

#[test]
fn a_link_counts_without_a_space_after_it_and_with_a_rare_ending_before_a_path() {
    assert_eq!(shown(ALL, "anna.net(prices), catalog.info(prices)"), "•••(prices), •••(prices)");
    for link in ["anna.io.Thanks", "anna.info.Danke", "meet.jit.si/DeutschB2", "radhaus.hamburg/preise"] {
        assert_eq!(shown(ALL, link), HIDDEN, "{link}");
    }
}

#[test]
fn the_links_of_shorteners_are_masked() {
    for link in ["rb.gy/abc12", "is.gd/abc", "amzn.asia/d/abc", "we.tl/t-Ab3", "cash.app/$ann"] {
        assert_eq!(shown(ALL, link), HIDDEN, "{link}");
    }
}

#[test]
fn an_austrian_domain_is_a_link_and_the_english_at_is_none() {
    assert_eq!(shown(ALL, "Schau auf beispiel.at, da ist mehr"), "Schau auf •••, da ist mehr");
    assert_eq!(shown(ALL, "auf nachhilfe-beispiel.at findest du mich"), "auf ••• findest du mich");
    for text in
        ["Fine.At 5 then", "not yet.at the moment I am away", "Sold.At least I hope so", "list.at(-1)"]
    {
        assert_eq!(check(ALL, text), Verdict::Pass, "{text}");
    }
}

#[test]
fn a_mark_ends_an_area_code() {
    for number in ["0 30 / 23 12 55 01", "(0 30) 23 12 55 01", "0 89 / 99 99 81 23"] {
        assert_eq!(shown(ALL, number), HIDDEN, "{number}");
    }
    assert_eq!(check(ALL, "0 10 20 30 40 50"), Verdict::Pass);
}

#[test]
fn groups_are_also_read_backwards_in_a_text_from_right_to_left() {
    for number in ["3920012 0171", "4567 123 050", "050 123 4567", "٤٥٦٧ ١٢٣ ٠٥٠"] {
        assert_eq!(shown(ALL, &format!("رقمي {number}")), "رقمي •••", "{number}");
    }
    assert_eq!(shown(ALL, "رقمي 4567 123 50 966+"), "رقمي •••+");
    for text in ["it is 3920012 0171", "السعر 1 250 000"] {
        assert_eq!(check(ALL, text), Verdict::Pass, "{text}");
    }
}

#[test]
fn the_name_of_a_file_keeps_its_extension_and_its_timestamp() {
    let masks = Masks::from("phone,email:refuse,link");
    let masked = |name: &str| MASKER.hide_in_file_name(masks.all(), name.into());
    for name in [
        "微信视频_20270109153012.mp4",
        "微信图片_2027-01-09_153012_123.jpg",
        "logo@2x.png",
        "main.cc",
        "Call_20270109_153012.m4a",
        "WhatsApp_Image_2027-01-09_at_15.30.12.jpeg",
    ] {
        assert_eq!(masked(name), name);
    }
    for (name, expected) in [
        ("cv ann@example.com.PDF", "cv •••.PDF"),
        ("微信图片_13800138000.jpg", "微信图片_•••.jpg"),
        ("Lebenslauf_ann@example.com_2027.pdf", "•••_2027.pdf"),
        ("284756193@qq.com_简历.pdf", "•••_简历.pdf"),
        ("mysite.com_prices.pdf", "•••_prices.pdf"),
        ("WhatsApp_491713920012.vcf", "WhatsApp_•••.vcf"),
        ("CV_Tel_23125456.pdf", "CV_Tel_•••.pdf"),
    ] {
        assert_eq!(masked(name), expected);
    }
    for name in ["ann@example.org", "example.com", "www.mysite.org", "mysite.io", "0171.392.0012"] {
        assert_eq!(masked(name), HIDDEN, "{name}");
    }
}

#[test]
fn an_override_of_the_direction_is_removed() {
    assert_eq!(shown(ALL, "\u{202e}2100293 1710"), "2100293 1710");
    assert_eq!(shown(ALL, "\u{202e}0171 3920012"), HIDDEN);
}

#[test]
fn the_first_scan_passes_ordinary_texts_and_no_character_that_needs_folding() {
    for text in ["See you at 4:30, OK? 👍", "Ich könnte für 120 € „morgen“ kommen.", "你好，请问还在吗？"]
    {
        assert!(!SUSPECT.is_match(text), "{text}");
    }

    let all: String = ('\0'..=char::MAX).collect();
    for character in compiled(&format!("[{}]", folded::PLAIN)).find_iter(&all).map(|one| one.as_str()) {
        let folded = fold(character);
        assert!(
            folded == character.to_ascii_lowercase() || [",", "!", "?", ";"].contains(&&*folded),
            "{character}"
        );
    }
}

#[test]
fn a_pattern_matches_the_text_and_its_folded_form() {
    assert_eq!(shown("/qq ?[0-9]{5,}/", "加ＱＱ １２３\u{200b}４５吧"), "加•••吧");
    assert_eq!(shown("/微信：[a-z]+/,/tür/", "微信：Ann, TÜR"), "•••, •••");
    assert_eq!(shown("/a/", &"a ".repeat(MAX_MATCHES)), "••• ".repeat(MAX_MATCHES));
    assert_eq!(check("/a/", &"a ".repeat(MAX_MATCHES + 1)), Verdict::Blocked(Cause::Mask(MaskKind::Pattern)));
}

proptest! {
    #[test]
    fn any_text_is_checked_and_what_precedes_a_sentence_does_not_conceal_its_number(
        parts in vec(select(&[
            "0", "138", "０", "½", "…", "\u{200b}", "一", "one", "o", " ", "+", "(", ")", ".", "@", "ü", "com",
            "https://", "www.", "点", "*", "[", "\\", "\n", "\u{0}", FILE,
        ][..]), 0..24),
    ) {
        let shown = shown(ALL, &format!("{} so call +49 171 3920012", parts.concat()));
        prop_assert!(shown.ends_with("so call •••"), "{shown}");
    }
}
