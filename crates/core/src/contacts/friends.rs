//! Begins and ends friendships. [`read::friends`](crate::read::friends) reads them.
//!
//! Two users are friends if each has a record of the other.
//!
//! A `Plan` collects the writes of one change, and its reads do not see them.
//!
//! An *import* copies friendships from another service. Its facts have times up to `Fact::IMPORTED_UNTIL`, so
//! every ordinary write wins against them. An import can also *withdraw* a friendship that it has brought,
//! and a later import can restore it. If a user removes a withdrawn friend, `confirm_removal` therefore
//! writes the removal again with the current time.

use super::{
    Adding, Attributes, Plan, Why,
    plan::ids,
    profiles::Choices,
    subject::{self, State, Subject},
    texts::{self, CustomKeys},
};
use crate::{
    log::{Fact, Hint, Table},
    model::{UserId, UserKey},
    read::{
        friends::{Friend, all, are_friends, get, key, remark_key},
        permissions, records, restrictions,
    },
    refused::Refused,
};

/// Maximum number of friends.
pub const MAX_FRIENDS: usize = crate::small_in_tests(3_000, 3);
/// Longest remark, in characters.
const MAX_REMARK: usize = 64;

/// Checks what a user attaches to a friend.
///
/// # Errors
/// If a text is too long, or the app has not declared a custom key.
pub fn check_notes(rules: &super::Rules, remark: &str, attributes: &Attributes) -> Result<(), Refused> {
    texts::line("the remark", remark, MAX_REMARK, Why::TooLong)?;
    CustomKeys::of_friends(rules).check(attributes)
}

#[expect(
    clippy::missing_errors_doc,
    reason = "every change fails if a rule refuses it, or the store cannot be read"
)]
impl Plan<'_> {
    /// Asks `other` to be a friend of `user`. They become friends at once if `other` allows that, or has an
    /// open request to `user`. Returns `Accepted` in that case, and `Consent` if the request waits for
    /// `other`.
    pub fn ask_friend(&mut self, user: &UserKey, other: &UserKey, text: &str) -> Result<State, Refused> {
        self.check_strangers(user, other)?;
        self.check_known(other)?;
        self.check_active(user)?;
        self.check_active(other)?;
        self.check_unmuted()?;
        subject::check_text(text)?;

        if permissions::has_blocked(self.view, user, other.id())? {
            return Err(Why::BlockedByUser.because(format!("the user has blocked {}", other.id())));
        }
        let is_blocked = restrictions::is_blocked(self.view, user, other)?;
        if is_blocked {
            return Err(Why::BlockedByOther.because(format!("{} has blocked the user", other.id())));
        }

        let is_mutual = self.open_request(&Subject::friend(other, user))?.is_some();
        match Choices::read(self.view, other)?.adding.unwrap_or(self.rules.adding) {
            Adding::Consent if !is_mutual => {
                self.check_friend_limits(user, other)?;
                self.ask(&[Subject::friend(user, other)], None, State::Consent, text)?;
                Ok(State::Consent)
            }
            Adding::Nobody if !is_mutual => {
                Err(Why::AddsNobody.because(format!("{} does not accept friend requests", other.id())))
            }
            Adding::Anybody | Adding::Consent | Adding::Nobody => {
                self.add_friend(user, other).map(|()| State::Accepted)
            }
        }
    }

    /// Makes two users friends, without asking them.
    pub fn add_friend(&mut self, user: &UserKey, other: &UserKey) -> Result<(), Refused> {
        self.check_strangers(user, other)?;
        self.check_active(user)?;
        self.check_active(other)?;
        self.check_friend_limits(user, other)?;

        self.record_friend(user, other)?;
        self.record_friend(other, user)?;

        // An open request would let one of them renew the friendship after the other has ended it.
        for subject in [Subject::friend(user, other), Subject::friend(other, user)] {
            if let Some(request) = self.undecided(&subject)? {
                self.decide(&request, State::Accepted);
            }
        }
        self.event("friend.added", None, ids([user, other]));
        Ok(())
    }

    /// Writes one side of a friendship.
    fn record_friend(&mut self, user: &UserKey, friend: &UserKey) -> Result<(), Refused> {
        // If the friend's data was erased, a remark from before that is about an earlier user with the same
        // id. `erased` is `None` otherwise, which is less than any time.
        let erased = self.view.store.erasure(UserId::of(friend))?;
        let remark = self.view.store.fact(&remark_key(user, friend))?;
        if remark.is_some_and(|remark| Some(remark.at) <= erased) {
            self.remove(remark_key(user, friend))?;
        }

        self.put(key(user, friend), &Friend { since: self.now, attributes: Attributes::new() })?;
        self.hint(user, Hint::Contacts);
        Ok(())
    }

    /// Ends friendships of a user, and removes the remarks of both sides. For those among `others` who are
    /// not friends, it only confirms a withdrawal by an import.
    pub fn remove_friends(&mut self, user: &UserKey, others: &[UserKey]) -> Result<(), Refused> {
        for other in others {
            if are_friends(self.view, user, other)? {
                self.end_friendship(user, other)?;
                self.event("friend.removed", None, ids([user, other]));
            } else {
                self.confirm_removal(key(user, other))?;
            }
        }
        Ok(())
    }

    /// Ends all friendships of a user.
    pub fn clear_friends(&mut self, user: &UserKey) -> Result<(), Refused> {
        let others: Vec<_> = all(self.view, user)?.into_iter().map(|(other, _)| other).collect();
        records::withdrawn(self.view, Table::FRIENDS, user)?
            .into_iter()
            .try_for_each(|key| self.confirm_removal(key))?;
        self.remove_friends(user, &others)
    }

    /// Changes what a user has attached to a friend.
    pub fn edit_friend(
        &mut self,
        user: &UserKey,
        other: &UserKey,
        remark: Option<&str>,
        attributes: &Attributes,
    ) -> Result<(), Refused> {
        check_notes(self.rules, remark.unwrap_or_default(), attributes)?;
        let strangers = || Refused::strangers(other.id());
        let mut friend = get(self.view, user, other)?.ok_or_else(strangers)?;

        if !attributes.is_empty() {
            texts::merge(&mut friend.attributes, attributes);
            let known = self.view.store.fact(&key(user, other))?.ok_or_else(strangers)?;
            // `revise` dates the write just after the given time, so that a concurrent end of the friendship
            // wins. The write is also later than all imported facts, so that no import replaces the
            // attributes.
            self.revise(key(user, other), &friend, known.at.max(Fact::IMPORTED_UNTIL));
        }

        match remark.map(texts::trimmed) {
            Some("") => self.remove(remark_key(user, other))?,
            Some(remark) => self.put(remark_key(user, other), &remark)?,
            None => {}
        }
        self.hint(user, Hint::Contacts);
        Ok(())
    }

    fn end_friendship(&mut self, user: &UserKey, other: &UserKey) -> Result<(), Refused> {
        for (owner, friend) in [(other, user), (user, other)] {
            self.remove(key(owner, friend))?;
            self.remove(remark_key(owner, friend))?;
            self.hint(owner, Hint::Contacts);
        }
        Ok(())
    }

    /// Fails if the two are the same user, or are friends already.
    fn check_strangers(&self, user: &UserKey, other: &UserKey) -> Result<(), Refused> {
        if user == other {
            return Err(Why::Oneself.because("users cannot be their own friends"));
        }
        if are_friends(self.view, user, other)? {
            return Err(Why::AlreadyFriends.because("the users are friends already"));
        }
        Ok(())
    }

    fn check_friend_limits(&self, user: &UserKey, other: &UserKey) -> Result<(), Refused> {
        for (owner, why) in [(user, Why::OwnListFull), (other, Why::OtherListFull)] {
            // A user has at most as many friends as records. Counting the records is cheaper, and usually
            // enough.
            if records::facts(self.view, Table::FRIENDS, owner, "")?.len() >= MAX_FRIENDS
                && all(self.view, owner)?.len() >= MAX_FRIENDS
            {
                return Err(why.because(format!("{} has {MAX_FRIENDS} friends already", owner.id())));
            }
        }
        Ok(())
    }
}
