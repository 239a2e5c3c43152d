package io.dynamo.json;

import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;

/** Supplies an empty collection, map or array for a field that a stored record lacks. A stored null stays null. */
@SuppressWarnings("serial") // never serialized
final class AddedFields extends ValueDeserializerModifier {
    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, Supplier bean, BeanDeserializerBuilder builder) {
        if (bean.isRecordType() && builder.getValueInstantiator().canCreateFromObjectWith()) {
            builder.setValueInstantiator(new ValueInstantiator.Delegating(builder.getValueInstantiator()) {
                @Override
                public Object createFromObjectWith(
                        DeserializationContext context, SettableBeanProperty[] fields, PropertyValueBuffer values) {
                    for (SettableBeanProperty field : fields) {
                        if (!values.hasParameter(field) && field.getType().isContainerType()) {
                            String empty = field.getType().isMapLikeType() ? "{}" : "[]";
                            values.assignParameter(field, Jackson.MAPPER.readValue(empty, field.getType()));
                        }
                    }
                    return super.createFromObjectWith(context, fields, values);
                }
            });
        }
        return builder;
    }
}
