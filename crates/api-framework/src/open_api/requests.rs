//! Describes what a client sends.

use super::{
    class_name,
    schemas::{Schemas, documented},
};
use crate::{
    call::{Call, ParameterDoc},
    parameter::Schema,
};
use serde_json::{Value, json};

/// The members of an operation that describe its request.
pub(super) fn describe(call: &Call, schemas: &mut Schemas) -> Value {
    let parameters = call.describe();
    if call.takes_file {
        return upload(call, &parameters, schemas);
    }
    if parameters.is_empty() {
        return json!({});
    }

    let mut object = body(&parameters, |parameter| in_json(parameter, schemas));
    // Code generators name a class after the title. Without one, calls with equal parameters would share a
    // class that is named after the first of them.
    object["title"] = class_name(call, "Request").into();

    let content = if call.is_plain() {
        object["additionalProperties"] = false.into();
        json!({"application/json": {"schema": object}})
    } else {
        let form = body(&parameters, |parameter| in_form(parameter, schemas));
        json!({
            "application/json": {"schema": object},
            "application/x-www-form-urlencoded": {"schema": form},
            "multipart/form-data": {"schema": form},
        })
    };
    json!({"requestBody": {"required": parameters.iter().any(|parameter| parameter.required), "content": content}})
}

/// Describes the request of a call that takes a file. The parameters are in the query.
///
/// For a plain call, the body is the file. RongCloud's dialect accepts that too, but the document has only its
/// multipart form, so that no generated client can send its parameters in place of the file.
fn upload(call: &Call, parameters: &[ParameterDoc], schemas: &mut Schemas) -> Value {
    let in_query = |parameter: &ParameterDoc| {
        json!({
            "name": parameter.name,
            "in": "query",
            "required": parameter.required,
            "description": super::one_line(parameter.doc),
            "schema": in_form(parameter, schemas),
        })
    };
    let file = json!({"type": "string", "format": "binary", "description": "The file."});
    let content = if call.is_plain() {
        json!({"application/octet-stream": {"schema": file}})
    } else {
        let form = json!({"type": "object", "required": ["file"], "properties": {"file": file}});
        json!({"multipart/form-data": {"schema": form}})
    };
    json!({
        "parameters": parameters.iter().map(in_query).collect::<Value>(),
        "requestBody": {"required": true, "content": content},
    })
}

/// The schema of a body with these parameters.
fn body(parameters: &[ParameterDoc], mut schema_of: impl FnMut(&ParameterDoc) -> Value) -> Value {
    let required = parameters.iter().filter(|parameter| parameter.required).map(|parameter| parameter.name);
    let properties = parameters.iter().map(|parameter| (parameter.name, schema_of(parameter)));
    json!({"type": "object", "required": required.collect::<Value>(), "properties": properties.collect::<Value>()})
}

/// The schema of a parameter in a form. Objects are JSON text there. Clients would otherwise spread their
/// members over several fields, which the node ignores.
fn in_form(parameter: &ParameterDoc, schemas: &mut Schemas) -> Value {
    let schema = in_json(parameter, schemas);
    if !parameter.schema.has_objects() {
        return schema;
    }
    let text = json!({"type": "string", "contentMediaType": "application/json", "contentSchema": schema});
    documented(text, parameter.doc)
}

/// The schema of a parameter in a JSON body.
fn in_json(parameter: &ParameterDoc, schemas: &mut Schemas) -> Value {
    let part = |schema| ParameterDoc { doc: "", schema, ..*parameter };
    let schema = match parameter.schema {
        Schema::Text(max) => {
            // JSON Schema counts characters, so it cannot express this limit exactly.
            let doc = format!("{} At most {max} bytes in UTF-8.", parameter.doc);
            return documented(json!({"type": "string", "maxLength": max}), &doc);
        }
        Schema::Characters(max) => json!({"type": "string", "maxLength": max}),
        Schema::Content => json!({"type": "string"}),
        Schema::Number(min, max) => {
            json!({"type": "integer", "format": "int64", "minimum": min, "maximum": max})
        }
        Schema::OneOf(numbers) => json!({"type": "integer", "enum": numbers}),
        Schema::Flag => json!({"type": "boolean"}),
        Schema::Word(words) => json!({"type": "string", "enum": words}),
        Schema::Nullable(inner) => json!({"anyOf": [in_json(&part(inner()), schemas), {"type": "null"}]}),
        Schema::ById(value, max) => {
            let value = in_json(&part(value()), schemas);
            json!({"type": "object", "additionalProperties": value, "maxProperties": max})
        }
        Schema::AnyObject => json!({"type": "object", "additionalProperties": true}),
        Schema::Map => json!({"type": "object", "additionalProperties": {"type": "string"}}),
        Schema::Object(shape, _) => schemas.describe(shape),
        Schema::Objects(shape, max) => list(parameter, schemas.describe(shape), max),
        Schema::Users(max) | Schema::Joined(max) | Schema::Texts(max) => {
            list(parameter, json!({"type": "string"}), max)
        }
    };
    documented(schema, parameter.doc)
}

/// The schema of a list. The list of a required parameter cannot be empty.
fn list(parameter: &ParameterDoc, items: Value, max: usize) -> Value {
    json!({"type": "array", "items": items, "minItems": u8::from(parameter.required), "maxItems": max})
}
