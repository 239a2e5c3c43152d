package io.dynamo.json;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.BeanDescription.Supplier;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.exc.ValueInstantiationException;

/**
 * Supplies an empty collection, map or array for a field that a stored record lacks. A stored null stays null. Reports
 * the other missing fields if a constructor fails.
 */
@SuppressWarnings("serial") // never serialized
final class AddedFields extends ValueDeserializerModifier {
    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, Supplier bean, BeanDeserializerBuilder builder) {
        if (builder.getValueInstantiator().canCreateFromObjectWith()) {
            builder.setValueInstantiator(new ValueInstantiator.Delegating(builder.getValueInstantiator()) {
                @Override
                public Object createFromObjectWith(
                        DeserializationContext context, SettableBeanProperty[] fields, PropertyValueBuffer values) {
                    List<String> missing = new ArrayList<>();
                    for (SettableBeanProperty field : fields) {
                        if (values.hasParameter(field)) {
                            continue;
                        }
                        if (bean.isRecordType() && field.getType().isContainerType()) {
                            String empty = field.getType().isMapLikeType() ? "{}" : "[]";
                            values.assignParameter(field, Jackson.MAPPER.readValue(empty, field.getType()));
                        } else {
                            missing.add(field.getName());
                        }
                    }
                    try {
                        return super.createFromObjectWith(context, fields, values);
                    } catch (ValueInstantiationException e) {
                        throw missing.isEmpty() ? e : new Rejected(e, missing);
                    }
                }
            });
        }
        return builder;
    }

    /** A constructor has failed for a stored value that lacks some of its fields. */
    static final class Rejected extends ValueInstantiationException {
        final List<String> missing;

        Rejected(ValueInstantiationException failure, List<String> missing) {
            super(null, failure.getOriginalMessage(), failure.getType(), failure.getCause());
            this.missing = missing;
        }
    }
}
