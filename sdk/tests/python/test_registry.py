"""The schema registry with Confluent's client and serializers."""

import json

import pytest
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient, SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from kdrill import Cluster


def client(kafka: Cluster) -> SchemaRegistryClient:
    """Return a client with an empty cache."""
    return SchemaRegistryClient({"url": kafka.schema_registry_url})


def test_json_schema(kafka: Cluster) -> None:
    context = SerializationContext("json", MessageField.VALUE)
    schema = '{"title": "Order", "type": "object", "properties": {"id": {"type": "string"}}}'
    data = JSONSerializer(schema, client(kafka))({"id": "o-1"}, context)
    assert JSONDeserializer(None, schema_registry_client=client(kafka))(data, context) == {"id": "o-1"}


@pytest.mark.parametrize("registered", [False, True])
def test_protobuf_with_an_import(kafka: Cluster, registered: bool) -> None:
    """The serializer sends descriptors instead of text. It must also find a schema that was registered as text."""
    field = descriptor_pb2.FieldDescriptorProto
    pool = descriptor_pool.DescriptorPool()
    line = descriptor_pb2.FileDescriptorProto(name="line.proto", syntax="proto3")
    line.message_type.add(name="Line").field.add(name="n", number=1, type=field.TYPE_INT32, label=field.LABEL_OPTIONAL)
    order = descriptor_pb2.FileDescriptorProto(name="order.proto", syntax="proto3", dependency=["line.proto"])
    order.message_type.add(name="Order").field.add(
        name="line", number=1, type=field.TYPE_MESSAGE, type_name=".Line", label=field.LABEL_OPTIONAL
    )
    pool.Add(line)
    pool.Add(order)
    kind = message_factory.GetMessageClass(pool.FindMessageTypeByName("Line" if registered else "Order"))
    message = kind(n=3) if registered else kind(line={"n": 3})
    context = SerializationContext(f"protobuf-{registered}", MessageField.VALUE)
    if registered:
        text = 'syntax = "proto3"; message Line { int32 n = 1; }'
        client(kafka).register_schema("protobuf-True-value", Schema(text, "PROTOBUF"))
    data = ProtobufSerializer(kind, client(kafka), {"auto.register.schemas": not registered})(message, context)
    assert ProtobufDeserializer(kind, {}, client(kafka))(data, context) == message


def test_levels_errors_and_deletion(kafka: Cluster) -> None:
    def order(*fields: dict[str, str]) -> Schema:
        return Schema(json.dumps({"type": "record", "name": "Order", "fields": fields}), "AVRO")

    registry, required = client(kafka), {"name": "note", "type": "string"}
    first = registry.register_schema("avro", order())
    assert registry.test_compatibility("avro", order({**required, "default": ""}))
    assert not registry.test_compatibility("avro", order(required))
    with pytest.raises(SchemaRegistryError) as refused:
        registry.register_schema("avro", order(required))
    assert refused.value.http_status_code == 409
    registry.set_compatibility("avro", "FORWARD")
    registry.register_schema("avro", order(required))
    kafka.kill("registry-1")
    kafka.heal()
    assert client(kafka).get_versions("avro") == [1, 2]
    assert client(kafka).delete_subject("avro") == [1, 2]
    assert client(kafka).delete_subject("avro", permanent=True) == [1, 2]
    with pytest.raises(SchemaRegistryError) as missing:
        client(kafka).get_schema(first)
    assert missing.value.error_code == 40403
