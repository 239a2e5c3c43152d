package io.dynamo.json.internal.jackson;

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
 * the other missing fields if a constructor fails, and each construction of a record to the {@link Reading}, if there
 * is one.
 */
@SuppressWarnings("serial") // never serialized
public final class AddedFields extends ValueDeserializerModifier {
    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, Supplier bean, BeanDeserializerBuilder builder) {
        if (builder.getValueInstantiator().canCreateFromObjectWith()) {
            builder.setValueInstantiator(new ValueInstantiator.Delegating(builder.getValueInstantiator()) {
                @Override
                public Object createFromObjectWith(
                        DeserializationContext context, SettableBeanProperty[] fields, PropertyValueBuffer values) {
                    Reading reading = Reading.of(context);
                    List<String> missing = new ArrayList<>(0);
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
                        if (reading == null || !bean.isRecordType()) {
                            return super.createFromObjectWith(context, fields, values);
                        }
                        Layout layout = Layout.ofClass(bean.getBeanClass());
                        Object[] arguments = values.getParameters(context, fields);
                        return reading.after(
                                layout, reading.before(layout, arguments), createFromObjectWith(context, arguments));
                    } catch (ValueInstantiationException e) {
                        throw missing.isEmpty() ? e : new Rejected(e, missing);
                    }
                }
            });
        }
        return builder;
    }

    /** A constructor has failed for a stored value that lacks some of its fields. */
    public static final class Rejected extends ValueInstantiationException {
        public final List<String> missing;

        Rejected(ValueInstantiationException failure, List<String> missing) {
            super(null, failure.getOriginalMessage(), failure.getType(), failure.getCause());
            this.missing = missing;
        }
    }
}
