use super::{
    Deleted, Entry, Filter, Options, Place, Sink, Source, Stopped, fuzz, lines::MAX_LINE, logs::Logs,
    rejected, rows,
};
use crate::batch::{Outcome, Reason, Sent, User};
use hongyan_core::model::Kind;
use proptest::prelude::*;
use std::{io::Write as _, path::Path};

/// The rows of a file with this content, and the other outcomes with their lines.
fn read<T>(
    bytes: impl AsRef<[u8]>,
    reader: impl Fn(&Path, Sink<'_, T>) -> Result<(), Stopped>,
) -> (Vec<T>, Vec<(u64, Outcome)>) {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(bytes.as_ref()).unwrap();
    let (mut rows, mut outcomes) = (Vec::new(), Vec::new());
    reader(file.path(), &mut |place: Place, entry| {
        match entry {
            Entry::Row(row) => rows.push(row),
            Entry::Decided(outcome) => outcomes.push((place.line, outcome)),
            Entry::Remark(_) | Entry::Doubt(..) | Entry::Columns(_) => {}
        }
        Ok(())
    })
    .unwrap();
    (rows, outcomes)
}

fn options() -> Options {
    Options { zone: Some(480), ..Options::default() }
}

fn ignoring(columns: &[&str]) -> Options {
    Options { ignored: columns.iter().map(|name| (*name).into()).collect(), ..options() }
}

fn table<T>(table: &rows::Table<T>, options: Options) -> impl Fn(&Path, Sink<'_, T>) -> Result<(), Stopped> {
    move |path, sink| table.read(&mut Source::new(path, Path::new("")), &options, sink)
}

fn user(id: &str, name: &str) -> User {
    User { id: id.into(), name: name.into(), ..User::default() }
}

#[track_caller]
fn assert_failures(outcomes: &[(u64, Outcome)], expected: &[(u64, &str)]) {
    assert_eq!(outcomes.len(), expected.len(), "{outcomes:?}");
    for ((line, outcome), (expected_line, text)) in outcomes.iter().zip(expected) {
        assert_eq!(line, expected_line, "{outcome:?}");
        assert!(matches!(outcome, Outcome::Failed(why) if why.contains(text)), "{outcome:?} lacks {text}");
    }
}

fn logs(bytes: impl AsRef<[u8]>) -> (Vec<Sent>, Vec<(u64, Outcome)>) {
    read(bytes, |path, sink| Logs { key: "app".into(), options: options() }.read_file(path, sink))
}

#[test]
fn tables_give_the_same_users_however_they_were_saved() {
    let plain = "userId,name\n007,张三\nbo,\"Bo, 联通\"\n";
    let utf16: Vec<u8> = "\u{feff}userId\tname\r\n007\t张三\r\nbo\tBo, 联通\r\n"
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    for bytes in [
        plain.as_bytes(),
        format!("\u{feff}{}", plain.replace('\n', "\r\n")).as_bytes(),
        plain.replace('\n', "\r").as_bytes(),
        &utf16,
        "sep=;\n用户表;;\n\nName;USER_ID;\n张三;007;\n;;\nBo, 联通; bo ;".as_bytes(),
        "User ID,bio,name,token\n\"=\"\"007\"\"\",\"two\nlines\",张三,NULL\nUser ID,bio,name,token\nbo,,\"Bo, 联通\",\\N\n".as_bytes(),
        " userId | name\n--------+------\n ObjectId(007) | 张三\n bo | Bo, 联通\n(2 rows)\n".as_bytes(),
        "userId,name\n------,----\n007,张三\nbo,\"Bo, 联通\"\n\n(2 rows affected)\n".as_bytes(),
        "userId,name\n007,张三\nbo,\"Bo, 联通\"\n2 rows selected.\n".as_bytes(),
        "| userId | name |\n|:---|---:|\n| 007 | 张三 |\n| bo | Bo, 联通 |\n".as_bytes(),
        r#"{"userId":{"$oid":"007"},"name":"张三"}
           {"userId":"bo","name":"Bo, 联通"}"#.as_bytes(),
        "{\"userId\":\"007\",\"name\":\"张三\",\"token\":null}\n\n{\"user_id\":\"bo\",\"name\":\"Bo, 联通\",\"x\":[]}".as_bytes(),
    ] {
        let expected = (vec![user("007", "张三"), user("bo", "Bo, 联通")], Vec::new());
        let options = ignoring(&["bio", "x"]);
        assert_eq!(read(bytes, table(&rows::USERS, options)), expected, "{}", String::from_utf8_lossy(bytes));
    }
}

#[test]
fn options_name_a_column_without_a_name_by_its_number() {
    let text = ",userId,name\n0,ann,Ann\n";
    assert_failures(&read(text, table(&rows::USERS, options())).1, &[(2, "add --ignore 1")]);

    assert_eq!(read(text, table(&rows::USERS, ignoring(&["1"]))), (vec![user("ann", "Ann")], Vec::new()));

    let reading = Options { columns: vec![("userId".into(), "1".into())], ..options() };
    assert_eq!(
        read(",name\nann,Ann\n", table(&rows::USERS, reading)),
        (vec![user("ann", "Ann")], Vec::new())
    );
}

#[test]
fn a_bad_line_is_reported_and_the_rest_is_read() {
    let long = "x".repeat(MAX_LINE);
    let text = format!(
        "userId,name\n1.38E+10,a\nann,\"open\nbo,Bo\ncy,\"Cy\"\n1001.0,b\ndi,too,many\nshort\n,c\ned,{long}\n12e45,中\n13800000000,文\n"
    );
    let (users, outcomes) = read([text.as_bytes(), b"x,\xff\n"].concat(), table(&rows::USERS, options()));
    assert_eq!(users, [user("bo", "Bo"), user("cy", "Cy"), user("12e45", "中"), user("13800000000", "文")]);
    assert_failures(
        &outcomes,
        &[
            (2, "a spreadsheet has turned the id"),
            (3, "quote is not closed"),
            (6, "a spreadsheet has turned the id"),
            (7, "has 3 cells"),
            (8, "has 1 cells"),
            (9, "userId is empty"),
            (10, "exceeds 4 MiB"),
            (13, "not valid UTF-8"),
        ],
    );
}

#[test]
fn a_file_that_cannot_be_understood_is_refused_with_the_cause() {
    for (bytes, line, cause) in [
        (&b"userId,name\nann,M\xfcller\n"[..], 2, "--encoding"),
        (b"userId,\xd0\xd5\xc3\xfb\nann,Ann\n", 1, "--encoding"),
        (b"PK\x03\x04", 0, "workbook"),
        (b"u\0s\0e\0r\0", 0, "UTF-16"),
        (b"id,name\nann,Ann\n", 0, "header with the columns userId"),
        (b"userId,user_id\nann,bo\n", 1, "several columns"),
        (b"[{\"userId\":\"ann\"}]", 0, "JSON array"),
        (b"", 0, "empty"),
    ] {
        let (users, outcomes) = read(bytes, table(&rows::USERS, options()));
        assert_eq!(users, []);
        assert_failures(&outcomes, &[(line, cause)]);
    }
}

#[test]
fn the_escapes_of_mysql_are_not_taken_for_text() {
    let text = r#"userId,name
"ann","\"Boss\" Wang"
bo,"Boss" Wang
CORP\\cy,Cy
CORP\di,\\o/ "Di"
CORP\ed,"Ed ""E"""
"#;
    let (users, outcomes) = read(text, table(&rows::USERS, options()));
    assert_eq!(users, [user(r"CORP\di", r#"\\o/ "Di""#), user(r"CORP\ed", r#"Ed "E""#)]);
    assert_failures(&outcomes, &[2, 3, 4].map(|line| (line, "MySQL")));
}

#[test]
fn a_rank_depends_only_on_the_conversation_and_the_millisecond() {
    let line = |(from, to, time)| {
        format!(
            r#"{{"fromUserId":"{from}","targetId":"{to}","targetType":1,"classname":"c","content":"","timestamp":164275082892{time},"msgUID":"A"}}"#
        )
    };
    let lines = [("ann", "bo", 0), ("ann", "cy", 0), ("ann", "bo", 1), ("bo", "ann", 0)].map(line);
    assert_eq!(logs(lines.join("\n")).0.iter().map(|message| message.rank).collect::<Vec<_>>(), [0, 0, 0, 1]);
}

#[test]
fn json_numbers_keep_all_their_digits() {
    let (users, outcomes) = read(
        "{\"userId\":123456789012345678901}\n{\"userId\":1.38e10}\n{\"userId\":\"1.0\"}",
        table(&rows::USERS, options()),
    );
    assert_eq!(users, [user("123456789012345678901", ""), user("1.0", "")]);
    assert_failures(&outcomes, &[(2, "spreadsheet")]);
}

#[test]
fn members_have_a_time_or_none() {
    let text = "groupId,userId,joinTime\ng,ann,2022-01-21 15:40:00\ng,bo,\ng,cy,21/01/2022\n";
    let (members, outcomes) = read(text, table(&rows::MEMBERS, options()));
    let times: Vec<_> =
        members.iter().map(|member| member.joined.map(hongyan_core::model::Timestamp::millis)).collect();
    assert_eq!(times, [Some(1_642_750_800_000), None]);
    assert_failures(&outcomes, &[(4, "joinTime is \"21/01/2022\"")]);
}

const LOG: &str = r#"2016/04/19 21:10:48{"appId":"app","fromUserId":"ann","targetId":"bo","targetType":1,"GroupId":"","classname":"RC:TxtMsg","content":{"content":"hi"},"dateTime":"2016-04-19 21:10:48.5","msgUID":"A"}
{"appId":"app","fromUserId":7,"targetId":"x","targetType":"3","GroupId":"g","classname":"RC:TxtMsg","content":"{\"content\":\"hi\"}","dateTime":"2022-01-21 15:40:28.920","timestamp":1642750828921,"msgUID":"B","groupUserIds":["bo",8],"source":"Server","isDiscard":"false"}
{"appId":"app","targetType":4,"isForbidden":"true"}
{"appId":"app","targetType":10}
{"appId":"app","targetType":6,"targetId":""}
"#;

#[test]
fn logs_of_all_years_are_read_plain_and_packed() {
    let mut zip = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (name, text) in [("__MACOSX/._log", "junk"), ("2016-04-19-21", LOG)] {
        zip.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(text.as_bytes()).unwrap();
    }
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(LOG.as_bytes()).unwrap();
    for bytes in [LOG.as_bytes().to_vec(), zip.finish().unwrap().into_inner(), gzip.finish().unwrap()] {
        let (messages, outcomes) = logs(bytes);
        let seen: Vec<_> = messages
            .iter()
            .map(|of| (of.kind, &*of.from, &*of.to, of.at.millis(), of.is_from_server))
            .collect();
        assert_eq!(
            seen,
            [
                (Kind::Private, "ann", "bo", 1_461_071_448_500, false),
                (Kind::Group, "7", "g", 1_642_750_828_921, true)
            ]
        );
        assert!(messages.iter().all(|message| message.content == r#"{"content":"hi"}"#));
        assert_eq!(messages[1].only, ["bo", "8"]);
        let reasons = [(3, Reason::Undelivered), (4, Reason::OtherKind), (5, Reason::Broadcast)];
        assert_eq!(outcomes, reasons.map(|(line, reason)| (line, Outcome::LeftOut(reason))));
    }
}

#[test]
fn bad_lines_of_a_log_name_their_cause() {
    let good = LOG.lines().nth(1).unwrap();
    let lines = [
        &good[..50],
        &good.replace("\"app\"", "\"other\""),
        &good.replace("[\"bo\",8]", "\"bo\""),
        &good.replace("msgUID", "x"),
        good,
    ];
    let (messages, outcomes) = logs(lines.join("\n"));
    assert_eq!(messages.len(), 1);
    assert_failures(
        &outcomes,
        &[(1, "not a JSON object"), (2, "--from-key"), (3, "must be a list"), (4, "msgUID is missing")],
    );
    assert_failures(&logs(b"PK\x03\x04cut").1, &[(0, "Download it again")]);
    assert_failures(&logs(b"").1, &[(0, "empty")]);
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(b"PK\x03\x04 and more").unwrap();
    assert_failures(&logs(gzip.finish().unwrap()).1, &[(0, "Unpack it first")]);
}

#[test]
fn no_line_within_a_quoted_value_becomes_a_row() {
    let long = "\nx,y".repeat(1_000);
    let text = format!(
        "userId,name\nann,\"Ann{long}\"\nbo,\"Bo\nx,y\n\",extra\ncy,\"Cy\nx,y\nz \\\"q\\\"\"\ndi,\"Di#\nx,y\n\"\ned,中\nfay,文\n"
    );
    let bytes: Vec<_> = text.bytes().map(|byte| if byte == b'#' { 0xff } else { byte }).collect();
    let (users, outcomes) = read(bytes, table(&rows::USERS, options()));
    assert_eq!(users, [user("ann", &format!("Ann{long}")), user("ed", "中"), user("fay", "文")]);
    assert_failures(&outcomes, &[(1_003, "has 3 cells"), (1_006, "to line 1008"), (1_009, "UTF-8")]);
}

#[test]
fn two_stray_quotes_give_nobody_the_token_of_another_row() {
    for text in [
        "userId,bio,token\nann,\"A, a,0123456789abcdef\nbo,B\",2\n",
        "userId,name,token\nann,\"A,\nbo,B\",2\n",
        "userId,name,token,city\nann,\"A,0123456789abcdef\nbo,B\",2,Rome\n",
        "userId\tname\ttoken\nann\t\"A\nbo\tB\"\t2\n",
        "userId\tname\tbio\nann\tA\t\"hi\nbo\tB\tbye\"\n",
        "userId,name,token\nann,\"A,c2VjcmV0IQ==@a.example;b.example\nbo,B\",2\n",
        "userId,name,token\n张三,\"A,0123456789abcdef\n李四,B\",2\n",
        "userId,token,name\nann,1,\"A\nbo,0123456789abcdef,B\"\n",
        "userId,name,token\nann,\"Ann,0123456789abcdef\n李四,Bo\",2\n",
        "userId,name,token\nann,\"Ann,0123456789abcdef\nbo, Bo\",2\n",
        "userId,name,token\nann,\"Ann,NULL\nbo,Bo\",2\n",
        "userId,name,token,city\nann,\"Ann,,Rome\nbo,Bo\",2,Oslo\n",
        "userId,name,token\nann,\"Ann, 0123456789abcdef\nbo, Bo\", 2\n",
        "userId,name,token\nann,\"Ann,c2VjcmV0c2VjcmV0c2VjcmV0@a.example\nbo,Bo\",2\n",
        "name,note,userId\nAnn,\"hi, you all,ann\nBo,bye\",bo\n",
        "name,note,userId\nAnn,\"hi,ann\nBo,bye\",bo\n",
        "userId,name,email,token\nann,\"Lee, Ann,ann.lee@example.com,None\nbo,Bo\",bo@example.com,2\n",
        "userId\tname\ttoken\nann\t\"Ann\t\\N\nbo\tBo\nLee\"\t2\n",
        "name,note,userId,age\nAnn,\"hi,张三,30\nBo,bye\",bo,31\n",
        "token,note,userId\n1,\"hi,张三\n0123456789abcdef,bye\",bo\n",
        "token,name,userId\n1,\"Ann,张三\n,Bo\",bo\n",
        "userId,name,email,token\nann,\"Ann,ann.lee@example.com,null\nbo,Bo\",bo@example.com,2\n",
        "userId,name,email,token\nann,\"Ann,ann.lee@example.com,\nbo, Bo\",bo@example.com,2\n",
        "userId,name,token\nann,\"Ann,abcdefghij.klmno@example.com\nbo,Bo\",2\n",
    ] {
        let options = ignoring(&["bio", "city", "note", "email", "age"]);
        let (users, outcomes) = read(text, table(&rows::USERS, options));
        assert_eq!(users, []);
        assert_failures(&outcomes, &[(2, "stray quotes")]);
    }
    for name in ["Ann\nSales, Oslo", "Hello,\nthanks, Bo", "hi,https://example.com/about-me\nbooks,dogs"] {
        let (users, _) =
            read(format!("userId,name,token\nann,\"{name}\",1\n"), table(&rows::USERS, options()));
        assert_eq!(users, [User { token: "1".into(), ..user("ann", name) }]);
    }
    let (users, _) =
        read("name,note,userId\nAnn,\"Welcome, all\nBe kind, please\",ann\n", table(&rows::USERS, options()));
    assert_eq!(users, [user("ann", "Ann")]);
}

#[test]
fn two_stray_quotes_put_nobody_into_the_group_of_another_row() {
    for rows in [
        "club,\"hi,ann\nteam,bye\",bo",
        "club,\"hi,Ann Lee\nteam,bye\",bo",
        "club,\"hi,ann\nbook club,bye\",bo",
        "club,\"hi,张三\nteam,bye\",bo",
        "club,\"hi,ann\n二班,bye\",李四",
        "一班,\"hi,张三\n二班,bye\",李四",
        "club,\"hi,张三\nteam,hello,cy\n二班,bye\",bo",
    ] {
        let text = format!("groupId,notice,userId\n{rows}\n");
        let (members, outcomes) = read(text, table(&rows::MEMBERS, ignoring(&["notice"])));
        assert!(members.is_empty(), "{rows}");
        assert_failures(&outcomes, &[(2, "stray quotes")]);
    }
}

#[test]
fn prose_between_two_ids_is_imported_if_it_does_not_resemble_them() {
    for notice in [
        "欢迎新人,请看群规\n禁止广告,违者踢出",
        "各位家长,\n明天放假,请知悉",
        "Welcome,dear all\nBe kind,please",
    ] {
        let text = format!("groupId,notice,userId\nclub,\"{notice}\",ann\n");
        let (members, _) = read(text, table(&rows::MEMBERS, options()));
        assert_eq!(members.iter().map(|member| &member.user).collect::<Vec<_>>(), ["ann"], "{notice}");
    }
}

#[test]
fn prose_with_line_breaks_is_imported_from_any_column() {
    let texts = [
        "Designer, Berlin\nbo.chen@example.com",
        "Sales, North\nwww.example.com/sales",
        "Acme, Inc.\nFriedrichstrasse\ngithub.com/bochen",
        "Sales,North and East,www.example.com/sales\nCall me,bo.chen@example.com,any time",
        "12 Main St\nSpringfield",
        "欢迎新人,请看群规\n禁止广告,违者踢出",
        "地址;电话;邮箱\n北京,010-5550100,上午\n欢迎来访",
        "Dear all,\n\nthanks, and see you\nBo",
        "Designer, github.com/bochen\nBerlin",
        " Designer, github.com/bochen\nBerlin",
        "Flat 2, Friedrichstrasse\nBerlin",
        "Sales, +86-138-0000-0000\nBeijing",
        "Hello\nSee you soon, congratulations!",
        "Hi all, \nsee you, congratulations!",
    ];
    for (text, separator) in texts.iter().flat_map(|text| [",", ";", "\t"].map(|separator| (text, separator)))
    {
        for position in 0..=3 {
            let with_prose = |cells: [&str; 3], prose: &str| {
                let mut cells = cells.to_vec();
                cells.insert(position, prose);
                cells.join(separator)
            };
            let quoted = format!("\"{text}\"");

            let header = with_prose(["userId", "name", "token"], "bio");
            let file = format!("{header}\n{}\n", with_prose(["bo", "Bo", "0123456789abcdef"], &quoted));
            let (users, _) = read(&file, table(&rows::USERS, options()));
            assert_eq!(users, [User { token: "0123456789abcdef".into(), ..user("bo", "Bo") }], "{file}");

            let header = with_prose(["groupId", "userId", "city"], "notice");
            let file = format!("{header}\n{}\n", with_prose(["club", "ann", "Oslo"], &quoted));
            let (members, outcomes) = read(&file, table(&rows::MEMBERS, options()));
            assert_eq!(
                members.iter().map(|member| &member.user).collect::<Vec<_>>(),
                ["ann"],
                "{file}{outcomes:?}"
            );
        }
    }
}

#[test]
fn a_member_who_has_joined_again_is_not_deleted() {
    let text = "groupId,userId,joinTime,gm.quit_time\ng,ann,2024-02-01,2024-01-01\ng,bo,2024-03-01 10:00,2024-03-01\ng,cy,,-1\n";
    let (members, _) =
        read(text, table(&rows::MEMBERS, Options { deleted: Some(Deleted::Skip), ..options() }));
    assert_eq!(members.iter().map(|of| &of.user).collect::<Vec<_>>(), ["ann", "cy"]);
}

#[test]
fn a_named_encoding_is_used() {
    for (encoding, name) in [("cp949", "김민수"), ("big5", "王大明"), ("gbk", "郑伟"), ("latin1", "Müller")]
    {
        let encoding = Options::encoding_named(encoding);
        let text = format!("userId,name\nann,{name}\n");
        let (users, _) =
            read(encoding.unwrap().encode(&text).0, table(&rows::USERS, Options { encoding, ..options() }));
        assert_eq!(users, [user("ann", name)]);
    }
}

#[test]
fn a_byte_order_mark_overrides_the_named_encoding() {
    let gbk = Options { encoding: Some(encoding_rs::GBK), ..options() };
    let (users, outcomes) = read("\u{feff}userId,name\nann,张三\n", table(&rows::USERS, gbk));
    assert_eq!((users, outcomes), (vec![user("ann", "张三")], Vec::new()));
}

#[test]
fn bytes_that_do_not_fit_the_named_encoding_fail_their_row() {
    let gbk = Options { encoding: Some(encoding_rs::GBK), ..options() };
    let (users, outcomes) = read(b"userId,name\nann,\xd5\nbo,\xd5\xc5\ncy,\xd5", table(&rows::USERS, gbk));
    assert_eq!(users, [user("bo", "张")]);
    assert_failures(&outcomes, &[2, 4].map(|line| (line, "does not fit --encoding")));
}

#[test]
fn no_line_of_a_log_is_read_in_a_wrong_encoding() {
    let line = |text: &[u8]| {
        let start = br#"{"fromUserId":"a","targetId":"b","targetType":1,"classname":"c","timestamp":1642750828921,"msgUID":"A","content":""#;
        [&start[..], text, &b"\"}\n"[..]].concat()
    };
    let gbk = Logs { key: "app".into(), options: Options { encoding: Some(encoding_rs::GBK), ..options() } };
    let as_gbk = |bytes: &[u8]| read(bytes, |path, sink| gbk.read_file(path, sink));
    let (utf8, cut) = (line("你好".as_bytes()), line(b"\xe5\x90"));
    // These two characters of GBK are also valid UTF-8.
    let real = line(&encoding_rs::GBK.encode("叶平").0);

    let damaged = [utf8.clone(), cut].concat();
    assert_failures(&logs(&damaged).1, &[(2, "Correct it if it is damaged")]);
    for (bytes, cause) in [
        (damaged, "Leave out --encoding"),
        (utf8, "Leave out --encoding"),
        ([real.clone(), line(b"\xd5")].concat(), "line 2 is not valid GBK"),
    ] {
        let (messages, outcomes) = as_gbk(&bytes);
        assert!(messages.is_empty());
        assert_failures(&outcomes, &[(0, cause)]);
    }

    let (messages, outcomes) = as_gbk(&real.repeat(1_000));
    assert_eq!((messages.len(), outcomes), (1_000, Vec::new()));
    assert!(messages.iter().all(|message| message.content.contains("叶平")));
}

#[test]
fn columns_are_mapped_and_rows_filtered() {
    let filter =
        |column: &str, is_equal, value: &str| Filter { column: column.into(), is_equal, value: value.into() };
    let options = Options {
        columns: vec![("userId".into(), "_id".into()), ("name".into(), String::new())],
        filters: vec![filter("状态", true, "1"), filter("状态", true, "2"), filter("name", false, "")],
        ..options()
    };
    let (users, _) = read(
        "id,_id,name,状态\n1,a,A,1\n2,b,B,2\n3,c,C,3\n4,d,NULL,1\n",
        table(&rows::USERS, options.clone()),
    );
    assert_eq!(users, [user("a", ""), user("b", "")]);
    assert_failures(&read("_id,name\na,A\n", table(&rows::USERS, options)).1, &[(1, "no column \"状态\"")]);
}

#[test]
fn lists_of_managers_are_read_as_databases_write_them() {
    for (list, second) in [
        (r#""7,bo""#, "bo"),
        ("[7,8]", "8"),
        (r#"[7,{"$oid":"ab"},null]"#, "ab"),
        (r#""{7,\"b, \\\"o\",NULL}""#, "b, \"o"),
    ] {
        let (owners, _) = read(
            format!(r#"{{"groupId":"g","owner":"ann","managers":{list}}}"#),
            table(&rows::OWNERS, options()),
        );
        assert_eq!(owners[0].managers, ["7", second]);
    }
}

/// `exports/README.md` has the data and the commands.
#[test]
fn the_exports_of_real_programs_give_the_same_members() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("exports");
    for name in [
        "psql.csv",
        "psql.txt",
        "psql.jsonl",
        "mariadb.tsv",
        "mariadb.txt",
        "mariadb.jsonl",
        "calc.csv",
        "calc-gbk.csv",
        "calc-utf16.tsv",
    ] {
        let encoding = (name == "calc-gbk.csv").then_some(encoding_rs::GBK);
        let options = Options { encoding, deleted: Some(Deleted::Skip), ..options() };
        let (members, outcomes) =
            read(std::fs::read(directory.join(name)).unwrap(), table(&rows::MEMBERS, options));
        let seen: Vec<_> = members
            .iter()
            .map(|of| (&*of.group, &*of.user, &*of.nickname, of.joined.map(|at| at.0)))
            .collect();
        let first = ("007", "1234567890123456789", "张三; \"San\", Jr.", Some(1_642_750_800_000_000));
        assert_eq!(seen, [first, ("007", "2", "", None)], "{name}");
        assert!(matches!(outcomes[..], [(_, Outcome::LeftOut(Reason::Deleted))]), "{name}: {outcomes:?}");
    }
}

proptest! {
    #[test]
    fn a_rejected_value_is_no_formula_and_is_read_again(name in "[aN0.=+@'\\\\\",\n 雁-]{0,8}") {
        let line = rejected::line(["", "ann", &super::table::Cell { text: name.clone(), is_string: true }.to_csv()]);
        prop_assert!(line["\"\",\"ann\",\"".len()..].starts_with(['a', 'N', '雁', '\'', '"']));
        let text = rejected::line([rejected::ERROR, "userId", "name"]) + &line;
        prop_assert_eq!(read(text, table(&rows::USERS, options())), (vec![user("ann", &name)], Vec::new()));
    }

    #[test]
    fn any_name_survives_quoting(name in "[a-z\"',;|\t 雁]{0,12}", separator in "[,;\t|]") {
        let text = format!("userId{separator}name\nann{separator}\"{}\"\n", name.replace('"', "\"\""));
        prop_assert_eq!(read(text, table(&rows::USERS, options())), (vec![user("ann", name.trim())], Vec::new()));
    }

    #[test]
    fn no_table_breaks_the_parsers(rows in "[a,;\"\n\r{}:0 雁]{0,60}") {
        fuzz::input(format!("userId,name,x\n{rows}").as_bytes());
        fuzz::input(rows.as_bytes());
    }
}
