use super::*;

const NOW: Timestamp = Timestamp(1_000_000_000);
const END: Timestamp = NOW.plus(LIFETIME);

fn claims(user: &str) -> Claims {
    Claims { user: UserKey::new("app", user).unwrap(), issued: Timestamp(7), expires: None }
}

fn offer() -> Offer {
    Offer { expires: END, added: claims("ann"), state: State::Open }
}

fn ask(offer: &mut Offer, key: u128, now: Timestamp) -> Result<Stage, Refusal> {
    let browser = Browser { key, label: format!("browser {key}"), check: now.0.to_string() };
    offer.request(browser, now).map(|status| status.state)
}

#[test]
fn only_the_first_browser_gets_the_token_and_only_after_the_confirmation() {
    let mut offer = offer();
    assert_eq!(offer.grant(NOW), Err(Refusal::NotRequested));
    assert_eq!(ask(&mut offer, 1, NOW), Ok(Stage::Requested));
    let shown = offer.status(NOW);
    assert_eq!(ask(&mut offer, 2, NOW), Err(Refusal::Used));
    assert_eq!(ask(&mut offer, 1, NOW.next()), Ok(Stage::Requested));
    assert_eq!(offer.status(NOW), shown);
    for _ in 0..2 {
        assert_eq!(offer.grant(NOW), Ok(()));
        assert_eq!(ask(&mut offer, 2, NOW), Err(Refusal::Used));
        assert_eq!(offer.refuse(), Err(Refusal::Used));
        assert_eq!(ask(&mut offer, 1, NOW), Ok(Stage::Granted));
    }
}

#[test]
fn a_refusal_is_final() {
    for is_requested in [false, true] {
        let mut offer = offer();
        if is_requested {
            ask(&mut offer, 1, NOW).unwrap();
        }
        assert_eq!(offer.refuse(), Ok(()));
        assert_eq!(offer.grant(NOW), Err(Refusal::Refused));
        assert_eq!(ask(&mut offer, 1, NOW), Err(Refusal::Refused));
        assert_eq!(offer.status(END).state, Stage::Refused);
    }
}

#[test]
fn after_two_minutes_nothing_is_requested_or_granted() {
    let mut offer = offer();
    assert_eq!(ask(&mut offer, 1, END), Err(Refusal::Expired));
    assert_eq!(ask(&mut offer, 1, END.previous()), Ok(Stage::Requested));
    assert_eq!(offer.grant(END), Err(Refusal::Expired));
    assert_eq!(ask(&mut offer, 1, END), Err(Refusal::Expired));
    assert_eq!(offer.status(END), Status::default());
}

#[test]
fn a_token_that_is_granted_in_the_last_moment_can_be_collected() {
    let mut offers = Offers::default();
    let user = claims("ann").user;
    assert_eq!(offers.open(claims("ann"), NOW), Ok(END));
    let offer = offers.find(&user, END, NOW).unwrap();
    ask(offer, 1, NOW).unwrap();
    offer.grant(END.previous()).unwrap();
    let late = END.plus(GRACE).previous();
    assert_eq!(ask(offers.find(&user, END, late).unwrap(), 1, late), Ok(Stage::Granted));
    assert_eq!(offers.find(&user, END, late.next()).err(), Some(Refusal::Expired));
}

#[test]
fn a_token_that_has_expired_is_not_handed_out() {
    let mut offer = offer();
    offer.added.expires = Some(NOW.next());
    ask(&mut offer, 1, NOW).unwrap();
    offer.grant(NOW).unwrap();
    assert_eq!(ask(&mut offer, 1, NOW.next()), Err(Refusal::Expired));
}

#[test]
fn a_user_has_few_open_offers_and_makes_few_in_a_row() {
    let mut offers = Offers::default();
    let user = claims("ann").user;
    for _ in 0..MAX_RECENT / MAX_OPEN {
        let open: Vec<_> = (0..MAX_OPEN).map(|_| offers.open(claims("ann"), NOW).unwrap()).collect();
        assert_eq!(offers.open(claims("ann"), NOW), Err(Refusal::TooMany));
        for expires in open {
            offers.find(&user, expires, NOW).unwrap().refuse().unwrap();
        }
    }
    assert_eq!(offers.open(claims("ann"), NOW), Err(Refusal::TooMany));
    assert_eq!(offers.open(claims("bo"), NOW), Ok(END));
    offers.sweep(END.plus(GRACE));
    assert!(offers.open(claims("ann"), END.plus(GRACE)).is_ok());
}

#[test]
fn a_node_keeps_a_limited_number_of_offers() {
    let mut offers = Offers { count: MAX_OFFERS - 1, ..Offers::default() };
    assert_eq!(offers.open(claims("ann"), NOW), Ok(END));
    assert_eq!(offers.open(claims("bo"), NOW), Err(Refusal::Full));
}

#[test]
fn a_sweep_frees_the_memory_and_returns_the_tokens_that_nobody_has() {
    let mut offers = Offers::default();
    for name in ["ann", "bo"] {
        offers.open(claims(name), NOW).unwrap();
        let offer = offers.find(&claims(name).user, END, NOW).unwrap();
        ask(offer, 1, NOW).unwrap();
        offer.grant(NOW).unwrap();
    }
    ask(offers.find(&claims("ann").user, END, NOW).unwrap(), 1, NOW).unwrap();
    assert_eq!(offers.sweep(END), []);
    assert_eq!(offers.sweep(END.plus(GRACE)), [claims("bo")]);
    assert_eq!(offers.count, 0);
    assert!(offers.by_user.is_empty());
}
